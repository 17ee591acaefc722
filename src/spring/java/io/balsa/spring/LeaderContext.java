package io.balsa.spring;

import org.springframework.integration.leader.Context;

/**
 * One term of a {@code Candidate} as the leader. The starter passes it to {@code onGranted} and {@code onRevoked}, and
 * puts it into Spring Integration's events:
 *
 * <pre>{@code
 * long fence = ((LeaderContext) event.getContext()).fence();
 * }</pre>
 *
 * <p>Each term has its own context, which never becomes the leader again. Applications do not implement this interface.
 *
 * <p>{@code onGranted} may do the work itself until it is interrupted. If it ignores the interrupt, it is revoked
 * twice: immediately, and when it returns. {@code OnGrantedEvent} follows {@code onGranted}, unless the term has ended
 * by then. Candidates wait in a queue, so there is no {@code OnFailedToAcquireMutexEvent}.
 *
 * <p>When a term ends, the role's endpoints stop first; {@code onRevoked} and the listeners wait about a second for
 * that at most. Until the next term, {@code maxMessagesPerPoll} of the role's pollers is 0. After {@code yield()} the
 * next leader waits for the end of the revocation, and at a shutdown for up to five seconds. The starter holds no
 * election if the application has its own leader initiator.
 */
public interface LeaderContext extends Context {
    /** Returns a number that is larger than those of all earlier leaders of this role. */
    long fence();
}
