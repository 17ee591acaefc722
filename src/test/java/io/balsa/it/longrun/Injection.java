package io.balsa.it.longrun;

import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.ProcessorLimit;
import java.util.List;
import java.util.Random;

/** Begins and ends each {@link Fault}. */
final class Injection {
    private final FiveNodes nodes;
    private final NamespaceHosts hosts;
    private final Operator operator;
    private final Backups backups;
    private final Mistakes mistakes;

    /** Ends a fault. */
    interface End {
        void run() throws Exception;
    }

    private interface Step {
        void on(String node) throws Exception;
    }

    Injection(FiveNodes nodes, Operator operator, Backups backups, Mistakes mistakes) {
        this.nodes = nodes;
        this.hosts = nodes.hosts();
        this.operator = operator;
        this.backups = backups;
        this.mistakes = mistakes;
    }

    /**
     * @param victims several only for the faults of an outage, and for mistakes
     * @param others the nodes from which a partition separates the victims
     */
    End begin(Fault fault, List<String> victims, List<String> others, Random random) throws Exception {
        String victim = victims.get(0);
        return switch (fault) {
            case KILL -> kill(victims);
            case POWER_CUT -> cutPower(victims);
            case FULL_DISK -> forEach(victims, nodes::fillDisk, nodes::makeRoom);
            case MOVE_OF_STATE -> forEach(victims, nodes::stop, nodes::startWithMovedState);
            case LOST_DISK -> forEach(victims, nodes::loseDisk, this::replace);
            case REMOVAL -> forEach(victims, operator::remove, this::addAgain);
            case UPGRADE -> forEach(victims, nodes::stop, nodes::startUpgraded);
            case PAUSE -> forEach(victims, nodes::freeze, nodes::thaw);
            case PARTITION -> forEach(victims, id -> hosts.separate(id, others), hosts::unite);
            case PARTIAL_PARTITION ->
                forEach(victims, id -> hosts.separate(id, others.subList(0, 1 + random.nextInt(2))), hosts::unite);
            case PROCESSOR_LIMIT -> limit(victim, random.nextInt(200, 501));
            case DEMOTION -> forEach(victims, operator::demote, operator::promote);
            case TRANSFER -> operator.triesTransfer(victim) ? () -> {} : () -> operator.transfer(victim);
            case BACKUP -> backups.begin();
            case HTTP_CUT_OFF -> forEach(victims, id -> hosts.block(id, FiveNodes.HTTP_PORT), hosts::unite);
            case EMPTY_FOLDERS -> mistakes.startEmpty(victims);
            case OLD_COPIES -> mistakes.startOnOldCopies(victims);
            case NEEDLESS_RECOVERY -> mistakes.recover(victim);
        };
    }

    private static End forEach(List<String> victims, Step begin, Step end) throws Exception {
        forEach(victims, begin);
        return () -> forEach(victims, end);
    }

    private static void forEach(List<String> victims, Step step) throws Exception {
        for (String victim : victims) {
            step.on(victim);
        }
    }

    /** All stand still first, so that no victim sees the end of another. */
    private End kill(List<String> victims) throws Exception {
        forEach(victims, nodes::freeze);
        return forEach(victims, nodes::kill, nodes::start);
    }

    private End cutPower(List<String> victims) throws Exception {
        forEach(victims, nodes::freeze);
        return forEach(victims, nodes::cutPower, nodes::start);
    }

    private End limit(String victim, int millicores) throws Exception {
        ProcessorLimit limit = nodes.limit(victim, millicores);
        return limit::close;
    }

    private void replace(String node) throws Exception {
        nodes.start(node);
        operator.replace(node);
    }

    private void addAgain(String node) throws Exception {
        nodes.loseDisk(node);
        operator.add(node);
        nodes.start(node);
        operator.promote(node);
    }
}
