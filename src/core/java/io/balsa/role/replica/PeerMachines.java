package io.balsa.role.replica;

import io.balsa.machine.apply.Applier;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.role.state.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares which state machines the members have. A server that lacks a named machine ignores the commands for it, so
 * requests for that machine wait while only some voters have it. If such a server was down, commands for the machine
 * may be in its log all the same. It then takes no snapshot, so that it can replay them when it is started with the
 * machine.
 *
 * <p>A server whose main machine differs from that of the majority behaves as if suspended. The others go on, because
 * one wrong node must not stop the whole cluster.
 */
final class PeerMachines {
    private static final String SAME_CODE =
            "start all nodes with the same code and state machines, and make any change a new version";

    private final Node node;
    private final PeerReplicas others;
    private final MachineCode code;
    private final List<String> own;

    private Set<String> paused = Set.of();
    private Set<String> missing = Set.of();
    private Optional<Alarm> alarm = Optional.empty();

    PeerMachines(Node node, PeerReplicas others, MachineCode code) {
        this.node = node;
        this.others = others;
        this.code = code;
        this.own = code.machines();
    }

    MachineCode code() {
        return code;
    }

    /** Returns why a peer that is heard would misread the log, with the next step. */
    Optional<String> objectionTo(NodeId peer) {
        return others.of(peer)
                .filter(any -> !node.peers().isQuiet(peer))
                .flatMap(Hello.Replica::code)
                .flatMap(other -> other.differenceFrom(code, node.id()))
                .map(difference -> peer + " " + difference + "; " + SAME_CODE);
    }

    /**
     * Whether a learner may get entries. A new one with other code gets none. So it answers no read with a wrong state,
     * and a restart with the right code is all that it needs.
     */
    boolean mayGetLog(NodeId learner) {
        if (node.peers().lastHello(learner).isEmpty()) {
            return code.schemas().isEmpty();
        }
        return others.of(learner)
                .filter(other -> other.appliedIndex() == 0)
                .flatMap(Hello.Replica::code)
                .flatMap(other -> other.differenceFrom(code, node.id()))
                .isEmpty();
    }

    /** Compares with the last greetings. A member that has sent none counts as equal. */
    void compare() {
        SortedMap<NodeId, List<String>> members = new TreeMap<>();
        others.ofMembers().forEach((id, peer) -> members.put(id, namedBy(peer)));
        if (alarm.isEmpty() && Collections.frequency(members.values(), own) == members.size()) {
            return; // they were equal and still are, as after nearly every greeting
        }
        members.put(node.id(), own);
        Set<String> nowPaused = new HashSet<>();
        List<String> problems = new ArrayList<>();
        for (String name :
                members.values().stream().flatMap(List::stream).collect(Collectors.toCollection(TreeSet::new))) {
            Set<NodeId> differing = those(members, name, !own.contains(name));
            if (!differing.isEmpty()) {
                problems.add(problem(name, those(members, name, true), those(members, name, false)));
            }
            if (mustWait(name, differing)) {
                nowPaused.add(name);
            }
        }
        paused = nowPaused;
        alarm = problems.isEmpty() ? Optional.empty() : Optional.of(alarm(problems));
        Set<String> nowMissing = members.values().stream()
                .flatMap(List::stream)
                .filter(name -> !name.equals(Digests.MAIN) && !own.contains(name))
                .collect(Collectors.toUnmodifiableSet());
        if (!nowMissing.equals(missing)) {
            missing = nowMissing;
            node.workers().applier().tell(new Applier.MachinesMissing(missing));
        }
    }

    private List<String> namedBy(Hello.Replica peer) {
        return peer.machines().orElse(own);
    }

    /** Returns whether this server's main machine is not that of a majority. */
    boolean hasWrongMain() {
        return paused.contains(Digests.MAIN);
    }

    private static Set<NodeId> those(SortedMap<NodeId, List<String>> members, String name, boolean have) {
        return members.keySet().stream()
                .filter(id -> members.get(id).contains(name) == have)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean mustWait(String name, Set<NodeId> differing) {
        if (!name.equals(Digests.MAIN)) {
            // A voter that lacks the machine but is down or deaf does not make requests wait: it will keep the commands
            // in its log.
            return differing.stream()
                    .filter(node.configuration()::isVoter)
                    .anyMatch(voter -> !own.contains(name) || node.peers().worksBothWays(voter));
        }
        Set<NodeId> equal = new HashSet<>(node.configuration().members().keySet());
        return equal.removeAll(differing) && !node.configuration().isQuorum(equal);
    }

    private static String problem(String name, Set<NodeId> with, Set<NodeId> without) {
        return name.equals(Digests.MAIN)
                ? "the main machine is the key-value store on " + without + ", and another one on " + with
                : "the machine " + name + " runs on " + with + " and not on " + without + ", so its requests wait";
    }

    private static Alarm alarm(List<String> problems) {
        return new Alarm(
                Alarm.MACHINES_DIFFER,
                true,
                String.join("; ", problems),
                "start all nodes with the same state machines, as raft.state-machine and raft.machines name them");
    }

    /** Other records are only a warning: their bytes may be the same, and the digests show it if they are not. */
    Optional<Alarm> alarm() {
        if (alarm.isPresent() || code.schemas().isEmpty()) {
            return alarm;
        }
        return others.otherMembers()
                .flatMap(member -> others
                        .of(member)
                        .flatMap(Hello.Replica::code)
                        .flatMap(other -> other.otherRecordsThan(code, node.id()))
                        .map(difference ->
                                new Alarm(Alarm.MACHINES_DIFFER, false, member + " " + difference, SAME_CODE))
                        .stream())
                .findFirst();
    }

    /** Returns whether a request has a command or query for a machine whose requests wait. */
    boolean pauses(ClientRequest request) {
        if (paused.isEmpty()) {
            return false;
        } else if (request instanceof ClientRequest.Submit submit) {
            return isAnyPaused(submit.commands());
        }
        return request instanceof ClientRequest.Query query && isAnyPaused(query.queries());
    }

    private boolean isAnyPaused(byte[][] messages) {
        return Stream.of(messages)
                .filter(MachineAddress::isIn)
                .map(MachineAddress::name)
                .anyMatch(paused::contains);
    }
}
