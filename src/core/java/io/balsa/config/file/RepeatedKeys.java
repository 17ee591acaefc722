package io.balsa.config.file;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.parser.ConfigDocument;
import com.typesafe.config.parser.ConfigDocumentFactory;
import io.balsa.InternalApi;
import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds a member that a file names twice. HOCON uses the last address, and the cluster would be one node short. */
@InternalApi
public final class RepeatedKeys {
    /** A text that does not occur in configurations. */
    private static final String MARK = "\"\uE000\"";

    private static final Pattern ENDS_A_VALUE = Pattern.compile("[,\\n]");

    private final Map<String, Optional<ConfigDocument>> documents = new HashMap<>();

    /**
     * Looks for a second value of a key in the same section of the file that its value comes from.
     *
     * @return the line of the value that HOCON ignores
     */
    public Optional<Integer> find(ConfigOrigin origin, String key) {
        return Optional.ofNullable(origin.filename())
                .flatMap(file -> documents.computeIfAbsent(file, RepeatedKeys::parse))
                .flatMap(document -> pathIn(document, key)
                        .flatMap(path -> before(
                                document.render(),
                                document.withValueText(path, MARK).render())));
    }

    private static Optional<ConfigDocument> parse(String file) {
        try {
            return Optional.of(ConfigDocumentFactory.parseFile(new File(file)));
        } catch (ConfigException gone) {
            return Optional.empty();
        }
    }

    /** An included file may contain only the end of the key, if another file includes it within a section. */
    private static Optional<String> pathIn(ConfigDocument document, String key) {
        String path = key;
        while (!document.hasPath(path)) {
            int dot = path.indexOf('.');
            if (dot < 0 || path.startsWith("\"")) {
                return Optional.empty();
            }
            path = path.substring(dot + 1);
        }
        return Optional.of(path);
    }

    /**
     * Compares the text before and after the library has replaced the value by the mark. It removes earlier values of
     * the same key, so if more than one value is missing, the key was repeated.
     */
    private static Optional<Integer> before(String text, String marked) {
        int mark = marked.indexOf(MARK);
        int first = firstChange(text, marked);
        String missing = text.substring(first, text.length() - (marked.length() - mark - MARK.length()));
        boolean repeated = first < mark || ENDS_A_VALUE.matcher(missing).find();
        boolean elsewhere = missing.indexOf('{') >= 0 || missing.indexOf('}') >= 0;
        return repeated && !elsewhere ? Optional.of(line(text, first)) : Optional.empty();
    }

    private static int firstChange(String text, String marked) {
        int mark = marked.indexOf(MARK);
        int first = 0;
        while (first < mark && text.charAt(first) == marked.charAt(first)) {
            first++;
        }
        return first;
    }

    private static int line(String text, int offset) {
        return 1
                + (int) text.substring(0, offset).chars().filter(c -> c == '\n').count();
    }
}
