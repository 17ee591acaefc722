package io.balsa.config.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import io.balsa.InternalApi;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports included files that are missing. HOCON ignores them silently, and a node could then miss its peers without a
 * visible reason.
 */
@InternalApi
public final class Includes implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderClasspath, ConfigIncluderURL {
    private static final String MISSING = "no such file";

    private final Path file;
    private final ConfigIncluder standard;
    private final List<Missing> missing;

    /**
     * An included file that is missing or unreadable.
     *
     * @param line the line of the include; 0 when it is in an included file
     */
    public record Missing(int line, String text) {}

    private Includes(Path file, ConfigIncluder standard, List<Missing> missing) {
        this.file = file;
        this.standard = standard;
        this.missing = missing;
    }

    public static Includes of(Path file) {
        return new Includes(file, null, new ArrayList<>());
    }

    /** The library passes its own includer to this method before it parses. */
    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return new Includes(file, fallback, missing);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String what) {
        ConfigObject found = standard.include(context, what);
        if (found.isEmpty()) {
            Optional.ofNullable(context.relativeTo(what))
                    .map(target -> target.origin().filename())
                    .ifPresentOrElse(path -> require(what, new File(path)), () -> note(what, MISSING));
        }
        return found;
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File what) {
        require(what.getPath(), what);
        return ((ConfigIncluderFile) standard).includeFile(context, what);
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String what) {
        return required(what, () -> ConfigFactory.parseResources(what, strict(context)));
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL what) {
        return required(what.toString(), () -> ConfigFactory.parseURL(what, strict(context)));
    }

    private static ConfigParseOptions strict(ConfigIncludeContext context) {
        return context.parseOptions().setAllowMissing(false);
    }

    private ConfigObject required(String what, Supplier<Config> reading) {
        try {
            return reading.get().root();
        } catch (ConfigException.IO missing) {
            note(what, MISSING);
            return ConfigFactory.empty().root();
        }
    }

    /** Returns the includes that have failed so far. */
    public List<Missing> missing() {
        return List.copyOf(missing);
    }

    private void require(String what, File target) {
        if (!target.isFile()) {
            note(what, MISSING);
        } else if (!target.canRead()) {
            note(what, "this user may not read it");
        }
    }

    private void note(String what, String why) {
        missing.add(new Missing(line(what), "include \"" + what + "\": " + why));
    }

    /** Returns the line of an include, which the library does not tell; 0 when it is in an included file. */
    private int line(String what) {
        try {
            List<Boolean> named = new String(Files.readAllBytes(file), UTF_8)
                    .lines()
                    .map(line -> line.contains("include") && line.contains(what))
                    .toList();
            return 1 + named.indexOf(true);
        } catch (IOException gone) {
            return 0;
        }
    }
}
