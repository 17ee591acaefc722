package io.balsa.machine.quota;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.Measurable.Growth;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.SessionMachine.Origin;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The {@link StateGauge} of each typed state on the heap of one server. */
@InternalApi
public final class StateGauges {
    private final HostedMachines machines;
    private final SortedMap<String, StateGauge> byName = new TreeMap<>();
    private final IdentityHashMap<HostedMachine, StateGauge> byMachine = new IdentityHashMap<>();
    private final StateGauge[] all;
    private boolean isEnabled;

    /** What a snapshot has of the gauges. Without a started gauge it has nothing, as below format level 8. */
    @InternalApi
    public static final class Readings {
        public static final Readings NONE = new Readings(new TreeMap<>());

        /** The number with which readings begin. It is neither a number of sessions nor their negated limit. */
        public static final int MARK = Integer.MIN_VALUE;

        private final SortedMap<String, StateGauge.Saved> byName;

        private Readings(SortedMap<String, StateGauge.Saved> byName) {
            this.byName = byName;
        }

        public void write(DataOutput out) throws IOException {
            if (!byName.isEmpty()) {
                out.writeInt(MARK);
                out.writeInt(byName.size());
            }
            for (Map.Entry<String, StateGauge.Saved> gauge : byName.entrySet()) {
                out.writeUTF(gauge.getKey());
                write(gauge.getValue(), out);
            }
        }

        private static void write(StateGauge.Saved saved, DataOutput out) throws IOException {
            out.writeLong(saved.last().bytes());
            out.writeLong(saved.last().values());
            out.writeLong(saved.last().outerElements());
            out.writeLong(saved.last().time());
            out.writeLong(saved.last().maxCommands());
            out.writeLong(saved.last().maxCommandBytes());
            out.writeLong(saved.commands());
            out.writeLong(saved.commandBytes());
            out.writeInt(saved.samples().size());
            for (Map.Entry<String, Growth> sample : saved.samples().entrySet()) {
                out.writeUTF(sample.getKey());
                out.writeUTF(sample.getValue().name());
            }
        }

        /** Reads what follows the {@link #MARK}. */
        public static Readings read(DataInput in) throws IOException {
            SortedMap<String, StateGauge.Saved> byName = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                String name = in.readUTF();
                StateGauge.Reading last = new StateGauge.Reading(
                        in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
                byName.put(name, new StateGauge.Saved(last, in.readLong(), in.readLong(), readSamples(in)));
            }
            return new Readings(byName);
        }

        private static SortedMap<String, Growth> readSamples(DataInput in) throws IOException {
            SortedMap<String, Growth> samples = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                samples.put(in.readUTF(), Growth.valueOf(in.readUTF()));
            }
            return samples;
        }
    }

    StateGauges(HostedMachines machines) {
        this.machines = machines;
        machines.versioned()
                .forEach((name, machine) -> machine.withSchemas()
                        .flatMap(SchemaMachine::measurable)
                        .map(StateGauge::new)
                        .ifPresent(gauge -> {
                            byName.put(name, gauge);
                            byMachine.put(machine, gauge);
                        }));
        this.all = byName.values().toArray(StateGauge[]::new);
    }

    void enable(boolean atFormatLevel) {
        isEnabled = atFormatLevel && all.length > 0;
    }

    long bytes() {
        long bytes = 0;
        for (StateGauge gauge : all) {
            bytes += gauge.bytes();
        }
        return bytes;
    }

    void count(byte[] command, boolean wasApplied) {
        StateGauge gauge = gaugeFor(command);
        if (gauge != null) {
            gauge.count(wasApplied ? command.length : 0);
        }
    }

    boolean isAnyDue(long time) {
        for (StateGauge gauge : all) {
            if (gauge.isDue(time)) {
                return true;
            }
        }
        return false;
    }

    void measureDue(long time, long limit, long room) {
        for (StateGauge gauge : all) {
            gauge.measureIfDue(time, limit, room);
        }
    }

    /** See {@link StateGauge#admit}. */
    boolean admit(Origin origin, byte[] command, long percent) {
        StateGauge gauge = gaugeFor(command);
        return gauge == null
                || gauge.state()
                        .tryCommand(origin, machines.contentOf(command))
                        .map(trial -> gauge.admit(trial, percent))
                        .orElse(true);
    }

    /** Returns null if the state machine of a command has none. */
    private StateGauge gaugeFor(byte[] command) {
        return isEnabled ? byMachine.get(machines.machineFor(command)) : null;
    }

    public Readings save() {
        SortedMap<String, StateGauge.Saved> started = new TreeMap<>();
        byName.forEach((name, gauge) -> {
            if (gauge.isStarted()) {
                started.put(name, gauge.save());
            }
        });
        return new Readings(started);
    }

    public void restore(Readings readings) {
        byName.forEach((name, gauge) -> gauge.restore(readings.byName.getOrDefault(name, StateGauge.Saved.NONE)));
    }
}
