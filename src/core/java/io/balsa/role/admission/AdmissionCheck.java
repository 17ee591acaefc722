package io.balsa.role.admission;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.dispatch.ActorLog;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Finds out whether a server has no leader because the other members refuse its messages. Refused messages are not
 * answered, so this actor asks the other members as an operator would, and writes the reason to the log and to
 * {@code NodeView#refusal}. While the server hears a leader, it asks nothing.
 */
@InternalApi
public final class AdmissionCheck extends AbstractBehavior<AdmissionCheck.Command> {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /**
     * After so many checks in a row with a leader the problem counts as solved. One is not enough: a leader also sends
     * an occasional message to a follower that refuses or is refused.
     */
    private static final int CHECKS_UNTIL_SOLVED = 3;

    private static final int CHECKS_PER_REPORT = 12;

    private final Settings settings;
    private final ActorRef<RaftMessage> server;
    private final Consumer<Optional<String>> publish;
    private final ActorRef<AdminReply> answers;
    private final SortedMap<String, String> refusals = new TreeMap<>();
    private int contactsInARow;
    private int checks;

    /** The messages of this actor. */
    public sealed interface Command {}

    private enum Tick implements Command {
        CHECK
    }

    private record Answered(AdminReply reply) implements Command {}

    private AdmissionCheck(
            ActorContext<Command> context,
            Settings settings,
            ActorRef<RaftMessage> server,
            Consumer<Optional<String>> publish) {
        super(context);
        context.setLoggerName(AdmissionCheck.class);
        this.settings = settings;
        this.server = server;
        this.publish = publish;
        this.answers = context.messageAdapter(AdminReply.class, Answered::new);
    }

    /**
     * @param server the server to check, which must have recovered
     * @param publish receives the reason why the server is refused, or an empty value when it no longer is
     */
    public static Behavior<Command> create(
            Settings settings, ActorRef<RaftMessage> server, Consumer<Optional<String>> publish) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.CHECK, INTERVAL);
            return new AdmissionCheck(context, settings, server, publish);
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Tick.CHECK, this::onCheck)
                .onMessage(Answered.class, this::onAnswer)
                .build();
    }

    private Behavior<Command> onCheck() {
        server.tell(new AdminRequest.GetStatus(target(), 1, answers));
        return this;
    }

    private Behavior<Command> onAnswer(Answered answer) {
        if (answer.reply() instanceof AdminReply.Status own) {
            contactsInARow = own.quorum() ? contactsInARow + 1 : 0;
            if (contactsInARow == 0) {
                ask(own);
            } else if (contactsInARow == CHECKS_UNTIL_SOLVED) {
                refusals.clear();
                checks = 0;
                publish.accept(Optional.empty());
            }
        } else if (answer.reply() instanceof AdminReply.Condition other) {
            note(other);
        }
        return this;
    }

    private void ask(AdminReply.Status own) {
        Map<String, String> others = new TreeMap<>();
        settings.bootstrap().members().forEach((member, address) -> others.put(member.name(), address));
        own.peers().forEach(peer -> others.put(peer.node(), peer.address()));
        others.remove(own.node());
        refusals.keySet().retainAll(others.keySet());
        others.values()
                .forEach(address -> ArteryLink.to(address, getContext())
                        .probe(new AdminRequest.GetCondition(target(), 1, answers)));
        if (refusals.size() * 2 > others.size()) {
            report();
        }
    }

    private void note(AdminReply.Condition other) {
        String self = settings.nodeId().name();
        Optional<String> reason = other.refused().stream()
                .filter(refused -> refused.node().equals(self))
                .map(AdminReply.Refused::reason)
                .findFirst();
        reason.ifPresentOrElse(text -> refusals.put(other.node(), text), () -> refusals.remove(other.node()));
    }

    private void report() {
        NodeId self = settings.nodeId();
        String refusal = self + " is refused by " + String.join(", ", refusals.keySet()) + ": "
                + refusals.get(refusals.firstKey()) + ". Its data folder is "
                + settings.dataDir().toAbsolutePath();
        publish.accept(Optional.of(refusal));
        if (checks++ % CHECKS_PER_REPORT == 0) {
            ActorLog.always(getContext().getLog()).error("{}", refusal);
        }
    }

    private Target target() {
        return new Target(settings.clusterId(), settings.group());
    }
}
