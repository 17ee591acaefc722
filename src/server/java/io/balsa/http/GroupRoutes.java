package io.balsa.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.tunnel.WebSocket;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Finds the group that a request is for. On a node with shards, a path may begin with {@code /groups/NAME}, or
 * with {@code /shards/SET/KEY} for the shard of a key, or with {@code /sets/SET} for a whole set. Any other is for the
 * main group.
 */
final class GroupRoutes {
    private final HttpServer.Setup setup;
    private final AllRoutes all;
    private final Group main;
    private final Map<String, ShardSet> setOfGroup = new HashMap<>();

    /** Only shards that the node declares, so that clients cannot make it grow. */
    private final Map<String, Group> shards = new ConcurrentHashMap<>();

    private final Map<ShardSet, RouteTable> sets = new ConcurrentHashMap<>();

    /** The routes of a group, and what its answers say about it. */
    record Group(
            String name,
            boolean isShard,
            RouteTable table,
            Supplier<Optional<NodeId>> leader,
            LongSupplier generation) {
        /** A path that a problem advises would otherwise lead to the main group. */
        HttpProblem naming(HttpProblem problem) {
            return isShard
                    ? problem.adding(" (in the shard " + name + ", whose paths begin with /groups/" + name + ")")
                    : problem;
        }
    }

    /** A request's group, and its path within that.
     * @param problem why the request names no group; it then has no route either */
    record Found(Group group, List<String> path, Optional<HttpProblem> problem) {}

    GroupRoutes(HttpServer.Setup setup, AllRoutes all) {
        this.setup = setup;
        this.all = all;
        this.main = new Group(
                setup.config().settings().group(),
                false,
                new RouteTable(all.ofMain()),
                setup.view()::leader,
                setup.view()::generation);
        setup.shards().declared().sets().forEach(set -> set.groups().forEach(group -> setOfGroup.put(group, set)));
    }

    Found find(HttpRequest request) {
        List<String> path = RouteTable.segments(request);
        if (setOfGroup.isEmpty() || path.size() < 2) {
            return new Found(main, path, Optional.empty());
        } else if (path.get(0).equals("groups")) {
            return named(path.get(1), path, 2);
        } else if (path.get(0).equals("shards") && path.size() > 2) {
            return inSet(path, set -> named(set.group(set.shardOf(path.get(2))), path, 3));
        } else if (path.get(0).equals("sets")) {
            return inSet(path, set -> ofSet(set, path.subList(2, path.size())));
        }
        Optional<String> shard = request.getHeader(WebSocket.SHARD)
                .map(HttpHeader::value)
                .filter(any -> WebSocket.PATH.equals("/" + String.join("/", path)));
        return new Found(shard.filter(setOfGroup::containsKey).map(this::shard).orElse(main), path, Optional.empty());
    }

    /** The count comes from the log, because this node's settings may have a wrong one. */
    private Found inSet(List<String> path, Function<ShardSet, Found> find) {
        String name = path.get(1);
        Optional<ShardSet> placed = setup.shards()
                .map()
                .sharding()
                .layout(name)
                .map(ShardLayout::set)
                .filter(setup.shards().declared().machines()::containsKey);
        if (placed.isPresent()) {
            return find.apply(placed.get());
        }
        if (setup.shards().map().sharding().isRemoved(name)) {
            String why = "the set " + name + " was removed; client.sh shard list shows the others";
            return new Found(main, path, Optional.of(HttpProblem.of(ProblemType.NO_SUCH_RESOURCE, why)));
        }
        boolean isDeclared =
                setOfGroup.values().stream().anyMatch(set -> set.name().equals(name));
        return new Found(
                main,
                path,
                Optional.of(
                        isDeclared
                                ? HttpProblem.unavailable(
                                        "the shards " + name + " are not placed yet; the leader's log says why")
                                : unknown("set " + name)));
    }

    /** The answer about one key has the generation of its shard. A position has those of all shards in itself. */
    private Found ofSet(ShardSet set, List<String> path) {
        RouteTable table = sets.computeIfAbsent(set, first -> new RouteTable(all.ofSet(set)));
        LongSupplier generation = () -> setup.shards()
                .generationOf(set.group(set.shardOf(
                        ShardSet.routingKeyOf(path.get(path.size() - 1).getBytes(UTF_8)))));
        Optional<HttpProblem> problem = table.find(path).isEmpty()
                ? Optional.of(HttpProblem.of(
                        ProblemType.NO_SUCH_RESOURCE,
                        "a set has only /api/v1/kv, commands, queries, locks, sessions and readers; write a"
                                + " slash in a key as %2F. Other paths are below /groups/"
                                + set.group(0) + " and so on"))
                : Optional.empty();
        return new Found(new Group(set.name(), false, table, Optional::empty, generation), path, problem);
    }

    private Found named(String group, List<String> path, int prefix) {
        boolean isMain = group.equals(setup.config().settings().group());
        return isMain || setOfGroup.containsKey(group)
                ? new Found(isMain ? main : shard(group), path.subList(prefix, path.size()), Optional.empty())
                : new Found(main, path, Optional.of(unknown("group " + group)));
    }

    private static HttpProblem unknown(String what) {
        return HttpProblem.of(
                ProblemType.NO_SUCH_RESOURCE, "this node knows no " + what + "; client.sh shard list shows all shards");
    }

    private Group shard(String name) {
        return shards.computeIfAbsent(
                name,
                group -> new Group(
                        group,
                        true,
                        new RouteTable(all.ofShard(setOfGroup.get(group), group)),
                        () -> setup.shards().leaderOf(group),
                        () -> setup.shards().generationOf(group)));
    }
}
