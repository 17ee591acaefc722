package io.balsa.client.bundle;

import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that sends the requests in its mailbox together, and divides the answers among their clients. It passes a
 * single request on unchanged, so that the answer goes straight to the client. A bundle that has room waits while the
 * {@link BundleWindow} of its server is full, unless another request must follow it.
 */
final class Bundler extends AbstractBehavior<Object> {
    /** Its child {@code bulk} is listed in {@code large-message-destinations}. */
    static final String NAME = "balsa-bundler";

    /** With more unanswered bundles, the oldest one counts as lost. */
    static final int MOST_UNANSWERED = 1024;

    private static final int MOST_QUESTIONS = 512;

    /** How long a bundle waits for the answer to an earlier one, which may be lost. */
    private static final Duration LONGEST_WAIT = Duration.ofMillis(50);

    private final TimerScheduler<Object> timers;
    private final Client self;
    private final BundleWindow window = new BundleWindow();
    private final Map<Link, CommandBundle> commands = new LinkedHashMap<>();
    private final Map<Destination, List<AdminRequest.GetStatus>> questions = new LinkedHashMap<>();
    private final NavigableMap<Long, Expected> unanswered = new TreeMap<>();

    /** An answer is matched only by its number, so other processes must not be able to guess it. */
    private long requests = new SecureRandom().nextLong() >>> 2;

    private boolean sendingSoon;

    /** Commands that may be bundled. */
    record Commands(Link link, ClientRequest.Submit submit) {}

    /** A question whose answer is the same for all clients. */
    record Question(Link link, boolean probe, AdminRequest.GetStatus request) {}

    /** Any other message. It must not overtake commands. */
    record Alone(Link link, boolean large, RaftMessage message) {}

    private record Destination(Link link, boolean probe, Target target) {}

    private record Expected(Link from, Recipients recipients) {}

    /** The bundle for this server has waited for {@link #LONGEST_WAIT}. */
    private record Overdue(Link link) {}

    private enum Signal {
        SEND
    }

    private Bundler(ActorContext<Object> context, TimerScheduler<Object> timers) {
        super(context);
        this.timers = timers;
        ActorRef<Object> parent = context.getSelf();
        Behavior<Object> forward = Behaviors.receiveMessage(reply -> {
            parent.tell(reply);
            return Behaviors.same();
        });
        this.self = new Client(
                parent.narrow(), context.spawn(forward, ArteryLink.BULK).narrow());
    }

    /** All clients depend on this actor, so a message that makes it fail is only lost. */
    static Behavior<Object> create() {
        Behavior<Object> bundler =
                Behaviors.setup(context -> Behaviors.withTimers(timers -> new Bundler(context, timers)));
        return Behaviors.supervise(bundler).onFailure(SupervisorStrategy.resume());
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Commands.class, this::onCommands)
                .onMessageEquals(Signal.SEND, this::onSend)
                .onMessage(ClientReply.class, reply -> onAnswer(reply.request(), reply))
                .onMessage(AdminReply.class, reply -> onAnswer(reply.request(), reply))
                .onMessage(Question.class, this::onQuestion)
                .onMessage(Alone.class, this::onAlone)
                .onMessage(Overdue.class, this::onOverdue)
                .build();
    }

    private Behavior<Object> onCommands(Commands more) {
        CommandBundle begun = commands.get(more.link());
        if (begun == null || !begun.offer(more.submit())) {
            sendCommands(more.link());
            commands.put(more.link(), new CommandBundle(more.submit()));
        }
        return sendSoon();
    }

    private Behavior<Object> onQuestion(Question question) {
        Destination to = new Destination(
                question.link(), question.probe(), question.request().target());
        List<AdminRequest.GetStatus> same = questions.computeIfAbsent(to, absent -> new ArrayList<>());
        same.add(question.request());
        if (same.size() == MOST_QUESTIONS) {
            sendQuestions(to);
        }
        return sendSoon();
    }

    private Behavior<Object> onAlone(Alone alone) {
        sendCommands(alone.link());
        if (alone.large()) {
            alone.link().bulk(alone.message());
        } else {
            alone.link().tell(alone.message());
        }
        return this;
    }

    /** The signal goes to the end of the mailbox, so all requests before it are sent together. */
    private Behavior<Object> sendSoon() {
        if (!sendingSoon) {
            sendingSoon = true;
            getContext().getSelf().tell(Signal.SEND);
        }
        return this;
    }

    private Behavior<Object> onSend() {
        sendingSoon = false;
        List.copyOf(commands.keySet()).forEach(this::sendOrWait);
        List.copyOf(questions.keySet()).forEach(this::sendQuestions);
        return this;
    }

    private void sendOrWait(Link link) {
        if (!window.isFull(link)) {
            sendCommands(link);
        } else if (!timers.isTimerActive(link)) {
            timers.startSingleTimer(link, new Overdue(link), LONGEST_WAIT);
        }
    }

    private Behavior<Object> onOverdue(Overdue overdue) {
        window.forget(overdue.link());
        sendCommands(overdue.link());
        return this;
    }

    private void sendCommands(Link link) {
        CommandBundle bundle = commands.remove(link);
        if (bundle != null) {
            timers.cancel(link);
            link.tell(bundle.single().orElseGet(() -> numbered(bundle, link)));
        }
    }

    private ClientRequest numbered(CommandBundle bundle, Link link) {
        long request = expect(link, bundle.recipients());
        window.sent(link, request);
        return bundle.message(request, self);
    }

    private void sendQuestions(Destination to) {
        List<AdminRequest.GetStatus> same = questions.remove(to);
        AdminRequest.GetStatus question = same.size() == 1
                ? same.get(0)
                : new AdminRequest.GetStatus(
                        to.target(),
                        expect(to.link(), new Recipients.OfStatus(same)),
                        getContext().getSelf().narrow());
        if (to.probe()) {
            to.link().probe(question);
        } else {
            to.link().tell(question);
        }
    }

    /** Returns the number of a new request, whose answer is for these recipients. */
    private long expect(Link from, Recipients recipients) {
        if (unanswered.size() == MOST_UNANSWERED) {
            Map.Entry<Long, Expected> lost = unanswered.pollFirstEntry();
            window.ended(lost.getValue().from(), lost.getKey());
        }
        unanswered.put(++requests, new Expected(from, recipients));
        return requests;
    }

    private Behavior<Object> onAnswer(long request, Object answer) {
        Expected expected = unanswered.remove(request);
        if (expected != null) {
            window.ended(expected.from(), request);
            expected.recipients().deliver(answer);
        }
        return commands.isEmpty() ? this : sendSoon();
    }
}
