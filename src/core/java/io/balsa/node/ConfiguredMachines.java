package io.balsa.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.balsa.InternalApi;
import io.balsa.config.BadConfigException;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.Digests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The state machines that {@code raft.state-machine} and {@code raft.machines} name. */
@InternalApi
public final class ConfiguredMachines {
    private static final String MAIN = "raft.state-machine";
    private static final String NAMED = "raft.machines";

    /** By the name of the machine. That of the main one is {@link Digests#MAIN}. */
    private final SortedMap<String, MachineClass> classes = new TreeMap<>();

    /**
     * @param config with all defaults
     * @throws BadConfigException when a name is invalid, or a value is not a text
     */
    public ConfiguredMachines(Config config) {
        classes.put(Digests.MAIN, classOf(MAIN, config.getObject("raft").get("state-machine")));
        if (config.getObject("raft").get("machines") instanceof ConfigObject named) {
            addAll(List.of(), named);
        }
    }

    /** HOCON makes sections of a name with points. */
    private void addAll(List<String> path, ConfigObject section) {
        for (Map.Entry<String, ConfigValue> entry : section.entrySet()) {
            List<String> longer = new ArrayList<>(path);
            longer.add(entry.getKey());
            if (entry.getValue() instanceof ConfigObject inner && !inner.isEmpty()) {
                addAll(longer, inner);
            } else {
                String key = NAMED + "." + ConfigUtil.joinPath(longer);
                String name =
                        checked(String.join(".", longer), key, entry.getValue().origin());
                classes.put(name, classOf(key, entry.getValue()));
            }
        }
    }

    private static String checked(String name, String key, ConfigOrigin origin) {
        if (name.startsWith("balsa.")) {
            throw BadConfigException.of(
                    origin, key + "  names that begin with balsa. are for Balsa's own machines: choose another");
        } else if (name.equals("main")) {
            throw BadConfigException.of(
                    origin, key + "  " + MAIN + " names the main machine: use that key, or choose another name");
        }
        try {
            return MachineAddress.check(name);
        } catch (IllegalArgumentException invalid) {
            throw BadConfigException.of(origin, key + "  " + invalid.getMessage());
        }
    }

    static MachineClass classOf(String key, ConfigValue value) {
        if (value.valueType() != ConfigValueType.STRING) {
            throw BadConfigException.of(
                    value.origin(), key + "  must be the name of a class, such as \"com.shop.Stock\"");
        }
        return new MachineClass(key, value.origin(), value.unwrapped().toString());
    }

    /** Returns the class of each machine by the machine's name. That of the main one is {@link Digests#MAIN}. */
    public SortedMap<String, MachineClass> classes() {
        return new TreeMap<>(classes);
    }

    /**
     * Creates all machines.
     *
     * @param main a machine to take instead of {@code raft.state-machine}
     * @param classPath completes "put its jar" in an error
     * @throws BadConfigException naming the setting and the next step
     */
    public NamedMachines create(Optional<StateMachine> main, ClassLoader loader, String classPath) {
        Supplier<StateMachine> configured = () -> classes.get(Digests.MAIN).create(loader, classPath);
        NamedMachines machines = NamedMachines.of(main.orElseGet(configured));
        for (Map.Entry<String, MachineClass> named : classes.entrySet()) {
            if (!named.getKey().equals(Digests.MAIN)) {
                machines = machines.with(named.getKey(), named.getValue().create(loader, classPath));
            }
        }
        return machines;
    }

    /** Returns the keys that name a machine which is not among those that a program has passed. */
    public List<String> keysIgnoredBy(StateMachine passed, String defaultClass) {
        HostedMachines machines = HostedMachine.of(NamedMachines.of(passed)).members();
        List<String> keys = new ArrayList<>();
        classes.forEach((name, configured) -> {
            boolean runs = name.equals(Digests.MAIN)
                    ? List.of(defaultClass, machines.main().code().getClass().getName())
                            .contains(configured.name())
                    : machines.names().contains(name);
            if (!runs) {
                keys.add(configured.key());
            }
        });
        return keys;
    }
}
