package io.balsa.sim.replay;

import io.balsa.machine.HostedMachine;
import io.balsa.store.KeyRange;
import io.balsa.store.Space;
import io.balsa.typed.Table;
import io.balsa.typed.Typed;
import io.balsa.typed.TypedDiskMachine;
import io.balsa.typed.TypedMachine;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Reads the values in machines by reflection, each with a path such as {@code state.balances[ann]}. */
final class FieldValues {
    private static final int MOST_VALUES = 20_000;
    private static final int MOST_DEPTH = 32;

    /** Their fields hold handlers and codecs, and no state of the user. */
    private static final Set<Class<?>> OF_TYPED_MACHINES =
            Set.of(TypedMachine.class, TypedDiskMachine.class, Table.class);

    private final Map<String, String> values = new TreeMap<>();

    /** The objects on the way to the current one. */
    private final Set<Object> parents = Collections.newSetFromMap(new IdentityHashMap<>());

    private int visits;

    private FieldValues() {}

    static Map<String, String> of(Map<String, HostedMachine> machines) {
        FieldValues fields = new FieldValues();
        machines.forEach((name, machine) -> {
            if (machine.code() instanceof TypedMachine<?> typed) {
                fields.add(join(name, "state"), stateOf(typed));
            }
            fields.add(name, machine.code());
            HostedMachine.as(machine.code(), Typed.class).ifPresent(typed -> fields.addEffects(name, typed));
        });
        return fields.values;
    }

    /** On disk, these texts replace the pairs of the effects, whose keys begin with a zero. */
    private void addEffects(String name, Typed machine) {
        values.keySet().removeIf(path -> path.startsWith(join(name, "store[" + ByteText.of(new byte[1]))));
        machine.inspectForTestKit().effectsAsText().forEach((what, text) -> values.put(join(name, what), text));
    }

    /** While an earlier version runs, the state is migrated for this call, which may fail. */
    private static Object stateOf(TypedMachine<?> machine) {
        try {
            return machine.state();
        } catch (RuntimeException failure) {
            return failure.toString();
        }
    }

    private static String join(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private void add(String path, Object value) {
        if (value == null) {
            values.put(path, "null");
        } else if (visits++ < MOST_VALUES && parents.size() < MOST_DEPTH && parents.add(value)) {
            addParts(path, value);
            parents.remove(value);
        }
    }

    private void addParts(String path, Object value) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, element) -> add(path + "[" + text(key) + "]", element));
        } else if (value instanceof Set<?> set) {
            set.forEach(element -> values.put(path + "[" + text(element) + "]", "present"));
        } else if (value instanceof Collection<?> list) {
            addParts(path, list.toArray());
        } else if (value instanceof Space space) {
            addPairs(path.replaceFirst("space$", "store"), space);
        } else if (value instanceof Optional<?> optional) {
            add(path, optional.orElse(null));
        } else if (value.getClass().isArray() && !(value instanceof byte[])) {
            IntStream.range(0, Array.getLength(value)).forEach(at -> add(path + "[" + at + "]", Array.get(value, at)));
        } else if (value instanceof Enum<?> || value instanceof byte[] || isOfJdk(value.getClass())) {
            values.put(path, text(value));
        } else {
            addFields(path, value);
        }
    }

    private void addFields(String path, Object value) {
        for (Class<?> type = value.getClass(); !isOfJdk(type); type = type.getSuperclass()) {
            for (Field field : OF_TYPED_MACHINES.contains(type) ? new Field[0] : type.getDeclaredFields()) {
                addField(join(path, field.getName()), field, value);
            }
        }
    }

    private void addField(String path, Field field, Object owner) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible()) {
            try {
                add(path, field.get(owner));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(field + " was made accessible", e);
            }
        }
    }

    /** The keys and values of a machine on disk. */
    private void addPairs(String path, Space space) {
        space.iterate(KeyRange.ALL).forEachRemaining(pair -> add(path + "[" + text(pair.key()) + "]", pair.value()));
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    /** Leaves out the hash code of an object without a text of its own: it differs in any two machines. */
    private static String text(Object value) {
        if (value instanceof byte[] bytes) {
            return ByteText.of(bytes);
        }
        String text = String.valueOf(value);
        return value != null && text.startsWith(value.getClass().getName() + "@")
                ? value.getClass().getName()
                : text;
    }
}
