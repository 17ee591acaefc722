package io.balsa.it.longrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.InProcessClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.protocol.reply.Alarm;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The mistakes of an operator, each with the way back that the manual gives. A majority on old copies and a recovered
 * node do serve their own history, so no client reaches them. The other nodes hear them, and must keep what they have.
 */
final class Mistakes {
    /** A majority whose processes need not live long. */
    static final List<String> MAJORITY = FiveNodes.ALL.subList(0, 3);

    private static final List<String> CLIENTS = List.of(FiveNodes.DESK);
    private static final String LEADS = "→ Leader";

    private final FiveNodes nodes;
    private final Operator operator;
    private final Clients clients;
    private final Vigil vigil;

    Mistakes(FiveNodes nodes, Operator operator, Clients clients, Vigil vigil) {
        this.nodes = nodes;
        this.operator = operator;
        this.clients = clients;
        this.vigil = vigil;
    }

    /** The volumes are not mounted, and the nodes have the founders' file. Clients reach them. */
    Injection.End startEmpty(List<String> victims) throws Exception {
        for (String id : victims) {
            nodes.kill(id);
            move(id, id, "aside");
        }
        for (String id : victims) {
            nodes.startAsFounder(id);
        }
        awaitAlarms(victims, Alarm.EMPTY_FOLDER, Map.of());
        return () -> bringFoldersBack(victims);
    }

    /** The copies elect a leader before they meet the others, so they have acknowledged nothing of the true history. */
    Injection.End startOnOldCopies(List<String> victims) throws Exception {
        copyAndGoOn(victims);
        List<String> others =
                FiveNodes.ALL.stream().filter(id -> !victims.contains(id)).toList();
        Map<String, Integer> before = nodes.lengthsOfLogs();
        for (String id : victims) {
            nodes.kill(id);
            nodes.hosts()
                    .separate(
                            id, Stream.concat(others.stream(), CLIENTS.stream()).toList());
            move(id, id, "aside");
            move(id, "copy", id);
        }
        for (String id : victims) {
            nodes.start(id);
        }
        vigil.await(
                "a leader on old copies",
                () -> nodes.silentAbout(" follows ", victims, Map.of()).size() <= 1 ? List.of() : victims);
        for (String id : victims) {
            nodes.hosts().separateOnly(id, CLIENTS);
        }
        awaitAlarms(others, Alarm.OTHER_HISTORY, before);
        return () -> giveOldCopiesUp(victims);
    }

    private void giveOldCopiesUp(List<String> victims) throws Exception {
        bringFoldersBack(victims);
        for (String id : victims) {
            nodes.hosts().unite(id);
        }
        operator.replaceInShardsIfSetBack();
    }

    /** Copies the folders as a snapshot of a machine does, and waits until every node knows of later commits. */
    private void copyAndGoOn(List<String> victims) throws Exception {
        for (String id : victims) {
            nodes.freeze(id);
            run("cp", "-a", path(id, id), path(id, "copy"));
            nodes.thaw(id);
        }
        Map<String, Long> copied = clients.acknowledged();
        vigil.await(
                "writes after the copies",
                () -> clients.acknowledged().entrySet().stream()
                        .filter(sum -> sum.getValue() < copied.get(sum.getKey()) + 2)
                        .map(Map.Entry::getKey)
                        .toList());
        operator.awaitSound();
    }

    /** The operator takes a node for the last survivor, while the others go on. */
    Injection.End recover(String victim) throws Exception {
        Map<String, Integer> before = nodes.lengthsOfLogs();
        nodes.kill(victim);
        nodes.hosts().separate(victim, CLIENTS);
        String data = path(victim, victim + "/" + NodeProcesses.TARGET.group());
        InProcessClient.Ended ended = InProcessClient.run(
                Shell.HOME,
                "--config",
                nodes.confAlone(victim).toString(),
                "recover",
                "--data",
                data,
                "--i-accept-data-loss");
        assertThat(ended.code()).as(ended.err()).isZero();
        nodes.start(victim);
        vigil.await("a recovered leader", () -> nodes.silentAbout(LEADS, List.of(victim), Map.of()));
        awaitAlarms(FiveNodes.STEADY, Alarm.OTHER_HISTORY, before);
        return () -> {
            nodes.loseDisk(victim);
            nodes.hosts().unite(victim);
            nodes.start(victim);
            operator.replace(victim);
        };
    }

    private void bringFoldersBack(List<String> victims) throws Exception {
        for (String id : victims) {
            nodes.kill(id);
            run("rm", "-r", path(id, id));
            move(id, "aside", id);
        }
        for (String id : victims) {
            nodes.start(id);
        }
    }

    private void awaitAlarms(List<String> ids, String alarm, Map<String, Integer> after) throws Exception {
        vigil.await("the alarm " + alarm, () -> nodes.silentAbout("raises the alarm " + alarm, ids, after));
    }

    private void move(String id, String from, String to) throws IOException, InterruptedException {
        run("mv", path(id, from), path(id, to));
    }

    private String path(String id, String name) {
        return nodes.disk(id).resolve(name).toString();
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Shell.Result result = Shell.run(command);
        assertThat(result.code()).as(result.err()).isZero();
    }
}
