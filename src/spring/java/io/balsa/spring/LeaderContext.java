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
 * <p>Each term has a context of its own, which never becomes the leader again. Applications do not implement this
 * interface.
 */
public interface LeaderContext extends Context {
    /** Returns a number that is larger than those of all earlier leaders of this role. */
    long fence();
}
