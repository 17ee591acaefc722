package io.balsa.sim.machine;

import io.balsa.InternalApi;
import io.balsa.machine.HostAware;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.StateMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;

/** Puts an observer between a server and a state machine of any kind. */
@InternalApi
public final class MachineProxy {

    private MachineProxy() {}

    /** The host asks which interfaces a machine has, so the proxy has those of the machine, and hears of formats. */
    public static StateMachine of(StateMachine machine, InvocationHandler calls) {
        Class<?>[] interfaces = Stream.concat(supertypes(machine.getClass()), Stream.of(HostAware.class))
                .filter(type -> type.isInterface() && type.getPackageName().equals(StateMachine.class.getPackageName()))
                .distinct()
                .toArray(Class<?>[]::new);
        return (StateMachine) Proxy.newProxyInstance(StateMachine.class.getClassLoader(), interfaces, calls);
    }

    /** Passes a call of the proxy on. */
    public static Object call(HostedMachine machine, Method method, Object[] arguments) throws Throwable {
        return invoke(
                method.getDeclaringClass() == HostAware.class ? machine.aware() : machine.code(), method, arguments);
    }

    public static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        Stream<Class<?>> direct =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), direct.flatMap(MachineProxy::supertypes));
    }
}
