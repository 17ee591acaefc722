package io.balsa.peers.library;

import io.balsa.peers.run.Delays;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Nodes;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Three processes of a {@link LibraryNode}. */
final class LibraryCluster extends Nodes {
    private static final Map<String, String> DRIVERS = Map.ofEntries(
            Map.entry(Subject.BALSA, BalsaLibrary.class.getName()),
            Map.entry("floor", Floor.class.getName()),
            Map.entry("jgroups-raft", JGroupsRaft.class.getName()),
            Map.entry("sofajraft", SofaJRaft.class.getName()),
            Map.entry("dongting", "io.balsa.peers.dongting.Dongting"));

    LibraryCluster(Subject subject) {
        super(subject);
    }

    static boolean isBuilt(Subject subject) {
        return ClassLoader.getSystemResource(DRIVERS.get(subject.system()).replace('.', '/') + ".class") != null;
    }

    @Override
    protected ProcessBuilder command(Place place) {
        return Delays.applyTo(
                subject().java(LibraryNode.class, DRIVERS.get(subject().system()), place.argument()));
    }

    @Override
    protected boolean leads(Place place) throws IOException, InterruptedException {
        return Boolean.parseBoolean(at(place).ask("leads", Duration.ZERO));
    }

    Figures load(int inFlight, Duration time) throws Exception {
        Place leader = leader();
        long allocated = allocated(leader.all());
        Duration before = processorTime();
        String result = at(leader).ask("load " + inFlight + " " + time.toMillis(), time);
        double commands = Double.parseDouble(result.split(" ", 2)[0]);
        return Figures.ofLoad(result, processorTime().minus(before))
                .with("heap bytes", (allocated(leader.all()) - allocated) / commands);
    }

    private long allocated(List<Place> places) throws IOException, InterruptedException {
        long bytes = 0;
        for (Place place : places) {
            bytes += Long.parseLong(at(place).ask("allocated", Duration.ZERO));
        }
        return bytes;
    }
}
