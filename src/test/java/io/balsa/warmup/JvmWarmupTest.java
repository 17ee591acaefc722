package io.balsa.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ser.DefaultSerializerProvider;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.PekkoSettings;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Subscription;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("long")
final class JvmWarmupTest {
    /** The warm-up takes a second or two, and longer when the machine is busy with other tests. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static ActorTestKit kitOfANode() {
        return ActorTestKit.create(PekkoSettings.complete(
                ConfigFactory.parseString("pekko.actor.provider = local").withFallback(ConfigFactory.load())));
    }

    @Test
    void leadershipIsTransferredAndAtLastTheLeaderStops() throws Exception {
        ActorTestKit node = kitOfANode();
        List<NodeId> leaders;
        try {
            leaders = JvmWarmup.run(
                    new CompletableFuture<>(), LIMIT, SerializerWarmup.wireOf(Adapter.toClassic(node.system())));
        } finally {
            node.shutdownTestKit();
        }

        assertThat(leaders).hasSize(4);
        assertThat(Set.copyOf(leaders)).hasSizeGreaterThan(1);
    }

    @Test
    void itEndsWithTheNode() {
        CompletableFuture<Void> over = CompletableFuture.completedFuture(null);

        assertThatThrownBy(() -> JvmWarmup.run(over, LIMIT, message -> message))
                .isInstanceOf(CancellationException.class);
    }

    /** Operators must not confuse the elections of the warm-up with those of the node. */
    @Test
    void nothingOfItIsLogged() throws Exception {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Level before = root.getLevel();
        lines.start();
        root.addAppender(lines);
        root.setLevel(Level.INFO);
        try {
            JvmWarmup.run(new CompletableFuture<>(), LIMIT, message -> message);
        } finally {
            root.setLevel(before);
            root.detachAppender(lines);
        }
        assertThat(lines.list).isEmpty();
    }

    @Test
    void allWordsAreLearnt() throws Exception {
        ActorTestKit kit = kitOfANode();
        try {
            String binding = kit.system().settings().config().getString("raft.serializer");
            SerializerWarmup.warmUp(Adapter.toClassic(kit.system()));
            ObjectMapper mapper = JacksonObjectMapperProvider.get(kit.system()).getOrCreate(binding, Optional.empty());
            DefaultSerializerProvider learnt = (DefaultSerializerProvider) mapper.getSerializerProvider();
            assertThat(mapper.getFactory().getFormatName()).isEqualTo("CBOR");
            assertThat(learnt.cachedSerializersCount())
                    .isGreaterThanOrEqualTo((int) SerializerWarmup.all().count());
        } finally {
            kit.shutdownTestKit();
        }
    }

    @Test
    void allThatIsSentBetweenProcessesIsAWord() {
        assertThat(SerializerWarmup.all())
                .contains(AppendEntries.Request.class, AdminReply.Status.class, Subscription.Deliver.class)
                .noneMatch(Class::isInterface);
    }
}
