package io.balsa.tls;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.model.SecretReport;
import io.balsa.tls.keys.CertificateEnd;
import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.KnownKeys;
import io.balsa.tls.keys.ReloadedFiles;
import io.balsa.tls.keys.SecretHolder;
import io.balsa.tls.keys.TlsSettings;
import io.balsa.tls.keys.UnusableFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * The files with keys and tokens that one actor system uses. Artery, HTTP and the node's alarms share them, so that all
 * keep the same content when a changed file is refused. Any thread may use it.
 */
@InternalApi
public final class CredentialFiles implements Extension {
    private static final Id ID = new Id();

    private final Config config;
    private final Map<Path, ReloadedFiles<TokenFile>> tokens = new ConcurrentHashMap<>();
    private final KnownKeys knownTokens = new KnownKeys(KnownKeys.Kind.TOKEN);
    private final SecretsSeen secretsSeen = new SecretsSeen();
    private volatile KnownKeys knownSecrets = new KnownKeys(KnownKeys.Kind.SECRET);
    private volatile Optional<ReloadedFiles<KeyFiles>> keys = Optional.empty();

    private static final class Id extends AbstractExtensionId<CredentialFiles> {
        @Override
        public CredentialFiles createExtension(ExtendedActorSystem system) {
            return new CredentialFiles(system.settings().config());
        }
    }

    public CredentialFiles(Config config) {
        this.config = config;
    }

    /** Returns the instance of an actor system. */
    public static CredentialFiles of(ActorSystem system) {
        return ID.get(system);
    }

    /**
     * Returns the files of {@code raft.tls}, and reads them at the first call.
     *
     * @throws UnusableFileException when one of them cannot be used
     */
    public synchronized ReloadedFiles<KeyFiles> keys() {
        if (keys.isEmpty()) {
            TlsSettings settings = TlsSettings.of(config);
            Optional<String> host = settings.enabled()
                    ? Optional.of(HostName.bare(config.getString("pekko.remote.artery.canonical.hostname")))
                    : Optional.empty();
            SecretHolder holder = TlsSettings.hasSecret(config) ? SecretHolders.of(config) : SecretHolder.client();
            keys = Optional.of(Credentials.files(settings, host, holder));
            knownSecrets = holder.secrets();
        }
        return keys.orElseThrow();
    }

    /**
     * Returns a file of tokens, and reads it at the first call.
     *
     * @throws UnusableFileException when it cannot be used
     */
    public ReloadedFiles<TokenFile> tokens(Path file, Duration reload) {
        return tokens.computeIfAbsent(file, first -> TokenFile.reloaded(file, reload, knownTokens));
    }

    /** Returns the certificates in use; none without TLS. Reads changed files, so it may wait for the disk. */
    public List<CertificateEnd> certificates() {
        return keys.map(files -> files.get().ends()).orElse(List.of());
    }

    /** Returns the shared secrets in use, if there are any. Reads a changed file, so it may wait for the disk. */
    public Optional<SecretReport> secrets() {
        return keys.flatMap(files -> secretsSeen.report(files.get()));
    }

    SecretsSeen secretsSeen() {
        return secretsSeen;
    }

    /** Saves what the next start needs to recognize a slip in the files. Only one thread may call this method. */
    public void saveKnownKeys(Path dataFolder) throws IOException {
        knownSecrets.saveIn(dataFolder);
        knownTokens.saveIn(dataFolder);
    }

    /** Returns why changed files are not in use. Reads them, so it may wait for the disk. */
    public List<String> refusals() {
        return Stream.<ReloadedFiles<?>>concat(keys.stream(), tokens.values().stream())
                .flatMap(files -> files.refusal().stream())
                .toList();
    }
}
