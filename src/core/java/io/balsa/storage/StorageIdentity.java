package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import io.balsa.model.FormatLevel;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The owner of a data folder, in the file {@code identity.json}. It is written as the last step of creating the folder,
 * and again when the cluster reaches a newer format level.
 *
 * @param formatVersion the newest format of any file in the folder
 * @param storageId a number that is unique to this folder. A server that returns with another number has lost its log,
 *     its term and its vote
 */
@InternalApi
public record StorageIdentity(int formatVersion, String clusterId, String group, NodeId nodeId, long storageId) {
    /**
     * The format version of all files, except the identity of a folder whose cluster has reached a newer format level.
     * The next version is 4, because 2 marks a segment in a reused file, and 3 a snapshot that lists files.
     */
    public static final int FORMAT_VERSION = 1;

    private static final int NEWEST = version(FormatLevel.NEWEST);

    /** The name of the file in the data folder. */
    public static final String FILE = "identity.json";

    private static final Pattern VERSION = Pattern.compile("\"formatVersion\": (\\d{1,9}),");
    private static final Pattern JSON = Pattern.compile("""
            \\{
              "formatVersion": (?<version>\\d{1,9}),
              "clusterId": "(?<cluster>[^"]*)",
              "group": "(?<group>[^"]*)",
              "nodeId": "(?<node>[A-Za-z0-9._-]{1,64})",
              "storageId": "(?<storage>[0-9a-f]{16})",
              "checksum": "(?<checksum>[0-9a-f]{8})"
            }
            """);
    private static final Pattern ESCAPE = Pattern.compile("\\\\u([0-9a-f]{4})");

    /** Creates the identity of a new folder. */
    static StorageIdentity of(StorageOptions options, long storageId) {
        return new StorageIdentity(FORMAT_VERSION, options.clusterId(), options.group(), options.nodeId(), storageId);
    }

    /** Returns the format version for a format level. See {@link #FORMAT_VERSION} for why version 2 is left out. */
    private static int version(int formatLevel) {
        return formatLevel == FormatLevel.FIRST ? FORMAT_VERSION : formatLevel + 1;
    }

    /**
     * Returns this identity with at least the format version of this level. Versions that don't know the level refuse
     * it.
     */
    StorageIdentity withFormatLevel(int formatLevel) {
        return new StorageIdentity(Math.max(formatVersion, version(formatLevel)), clusterId, group, nodeId, storageId);
    }

    /** Returns the rules of the newest level that the folder has recorded. */
    Rules rules() {
        return new Rules(formatVersion == FORMAT_VERSION ? FormatLevel.FIRST : formatVersion - 1);
    }

    void write(Disk disk) throws IOException {
        disk.replace(FILE, ByteBuffer.wrap(json().getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Reads the identity of a folder that has one.
     *
     * @throws CorruptionException when the file is damaged
     * @throws FolderRefusedException when a newer version wrote it
     */
    public static StorageIdentity read(Disk disk) throws IOException {
        String json = StandardCharsets.UTF_8.decode(disk.content(FILE)).toString();
        Matcher version = VERSION.matcher(json);
        if (version.find() && Integer.parseInt(version.group(1)) > NEWEST) {
            throw new FolderRefusedException("the data folder was written by a newer version (format "
                    + version.group(1) + "; this one reads up to " + NEWEST + ")");
        }
        Matcher fields = JSON.matcher(json);
        if (!fields.matches()) {
            throw new CorruptionException(FILE, 0, "this is not an identity");
        }
        StorageIdentity identity = of(fields);
        if (!identity.json().equals(json)) {
            throw new CorruptionException(FILE, fields.start("checksum"), "the checksum does not match");
        }
        return identity;
    }

    /**
     * Compares this identity with the server's configuration.
     *
     * @throws FolderRefusedException unless the folder is the one the server was configured for
     */
    public void checkBelongsTo(StorageOptions options) {
        checkBelongsTo(options.clusterId(), options.group(), options.nodeId());
    }

    /** @throws FolderRefusedException unless the folder is that of this server */
    public void checkBelongsTo(String cluster, String ownGroup, NodeId node) {
        if (!new StorageIdentity(formatVersion, cluster, ownGroup, node, storageId).equals(this)) {
            throw new FolderRefusedException("the data folder belongs to node " + nodeId + " of cluster \"" + clusterId
                    + "\", group \"" + group + "\", not to node " + node + " of cluster \"" + cluster + "\", group \""
                    + ownGroup + "\"; check raft.node-id, raft.cluster-id, raft.group and raft.data-dir");
        }
    }

    private String json() {
        String facts = "{\n"
                + "  \"formatVersion\": " + formatVersion + ",\n"
                + "  \"clusterId\": \"" + escaped(clusterId) + "\",\n"
                + "  \"group\": \"" + escaped(group) + "\",\n"
                + "  \"nodeId\": \"" + nodeId + "\",\n"
                + "  \"storageId\": \"" + HexFormat.of().toHexDigits(storageId) + "\",\n";
        int crc = Bytes.crc32c(facts.getBytes(StandardCharsets.UTF_8));
        return facts + "  \"checksum\": \"" + HexFormat.of().toHexDigits(crc) + "\"\n}\n";
    }

    private static StorageIdentity of(Matcher fields) {
        return new StorageIdentity(
                Integer.parseInt(fields.group("version")),
                unescaped(fields.group("cluster")),
                unescaped(fields.group("group")),
                NodeId.of(fields.group("node")),
                HexFormat.fromHexDigitsToLong(fields.group("storage")));
    }

    /** Escapes control characters, quotes, backslashes and everything outside ASCII as {@code \}{@code uXXXX}. */
    private static String escaped(String text) {
        StringBuilder out = new StringBuilder();
        text.chars().forEach(c -> {
            boolean plain = c >= ' ' && c < 127 && c != '"' && c != '\\';
            out.append(plain ? String.valueOf((char) c) : "\\u" + HexFormat.of().toHexDigits((char) c));
        });
        return out.toString();
    }

    private static String unescaped(String escaped) {
        return ESCAPE.matcher(escaped)
                .replaceAll(
                        hex -> Matcher.quoteReplacement(String.valueOf((char) HexFormat.fromHexDigits(hex.group(1)))));
    }
}
