package io.balsa.sim.replay;

import java.io.File;
import java.io.FileInputStream;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Pattern;

/**
 * Methods of the JDK that read a {@link Source}.
 *
 * @param signature matches the beginning of a name with its descriptor, such as {@code getenv(Ljava/lang/String;)}
 * @param throughJdk whether a call by the JDK counts too, for the code that has called the JDK. So one method stands
 *     for all that use the default time zone. Properties and random numbers are different: the JDK reads them for
 *     itself
 * @param subject the local variable that says what is read, where {@code this} has the number 0; negative for none
 * @param onlyIf must be found in the subject
 */
record WatchedMethod(
        Source source, Class<?> owner, Pattern signature, boolean throughJdk, int subject, Pattern onlyIf) {
    private static final Pattern ANY = Pattern.compile("");
    private static final String TEXT = "\\(Ljava/lang/String;";
    private static final String PATH = "\\(Ljava/nio/file/Path;";

    /** Finds a conversion of a decimal number or a time, or one to upper case. */
    private static final String LOCAL_FORMAT = "(?<!%)(%%)*%[-#+ 0-9,(.$<]*[dfegtTSCEG]";

    /** Finds a name or a week, outside quotes. */
    private static final String LOCAL_PATTERN = "^([^']|'[^']*')*?(MMM|LLL|QQQQ|qqqq|[GEecaBwWYzvO])";

    /** These fetch the default locale always, but only some of their formats use it. Those have rows of their own. */
    private static final Pattern MAY_IGNORE_LOCALE = Pattern.compile(
            "String\\.(format|formatted)|DateTimeFormatter\\.ofPattern|DateTimeFormatterBuilder\\.toFormatter");

    static final List<WatchedMethod> ALL = List.of(
            anyCall(Source.CLOCK, ClockAndSalt.class, "currentTimeMillis|nanoTime"),
            anyCall(Source.TIME_ZONE, TimeZone.class, "getDefaultRef"),
            anyCall(Source.LOCALE, Locale.class, "getDefault\\("),
            call(Source.LOCALE, String.class, "format" + TEXT + "|formatted").of(0, LOCAL_FORMAT),
            call(Source.LOCALE, DateTimeFormatter.class, "ofPattern" + TEXT + "\\)")
                    .of(0, LOCAL_PATTERN),
            anyCall(Source.CHARSET, Charset.class, "defaultCharset"),
            anyCall(Source.LINE_SEPARATOR, System.class, "lineSeparator"),
            call(Source.PROPERTY, System.class, "getProperty").of(0),
            call(Source.PROPERTY, Integer.class, "getInteger").of(0),
            call(Source.PROPERTY, Long.class, "getLong" + TEXT).of(0),
            call(Source.PROPERTY, Boolean.class, "getBoolean").of(0),
            call(Source.PROPERTIES, System.class, "getProperties"),
            call(Source.VARIABLE, System.class, "getenv" + TEXT).of(0),
            call(Source.VARIABLES, System.class, "getenv\\(\\)"),
            call(Source.RANDOM, Random.class, "<init>\\(\\)"),
            call(Source.RANDOM, SplittableRandom.class, "<init>\\(\\)"),
            call(Source.RANDOM, SecureRandom.class, "<init>|getInstance"),
            call(Source.RANDOM, ThreadLocalRandom.class, "current"),
            call(Source.RANDOM, RandomGenerator.class, "of|getDefault"),
            call(Source.RANDOM, RandomGeneratorFactory.class, "create\\(\\)"),
            call(Source.RANDOM, Math.class, "random"),
            call(Source.RANDOM, StrictMath.class, "random"),
            call(Source.RANDOM, Collections.class, "shuffle\\(Ljava/util/List;\\)"),
            call(Source.RANDOM, UUID.class, "randomUUID"),
            call(Source.HOST, InetAddress.class, "getLocalHost"),
            call(Source.HOST, NetworkInterface.class, "getNetworkInterfaces|networkInterfaces|getBy"),
            call(Source.HOST, Runtime.class, "getRuntime|version"), // availableProcessors and maxMemory are native
            call(Source.HOST, ForkJoinPool.class, "getCommonPoolParallelism"),
            call(Source.HOST, ProcessHandle.class, "current"),
            call(Source.HOST, ProcessBuilder.class, "start\\(\\)|environment\\(\\)"),
            call(Source.HOST, ManagementFactory.class, "get"),
            anyCall(Source.FILE, FileInputStream.class, "<init>\\(Ljava/io/File;")
                    .of(1),
            anyCall(Source.FILE, RandomAccessFile.class, "<init>\\(Ljava/io/File;")
                    .of(1),
            anyCall(Source.FILE, FileChannel.class, "open" + PATH).of(0),
            anyCall(Source.FILE, Files.class, "(read|new(Input|Byte|Dir)|is|get|exists|notExists|size)\\w*" + PATH)
                    .of(0),
            call(Source.FILE, File.class, "exists|is(File|Directory)|can[RWE]|length|lastModified|list(Files)?\\(")
                    .of(0));

    private static WatchedMethod call(Source source, Class<?> owner, String signature) {
        return new WatchedMethod(source, owner, Pattern.compile(signature), false, -1, ANY);
    }

    private static WatchedMethod anyCall(Source source, Class<?> owner, String signature) {
        return new WatchedMethod(source, owner, Pattern.compile(signature), true, -1, ANY);
    }

    private WatchedMethod of(int variable) {
        return of(variable, "");
    }

    private WatchedMethod of(int variable, String condition) {
        return new WatchedMethod(source, owner, signature, throughJdk, variable, Pattern.compile(condition));
    }

    /** @param call the method of the JDK that the program has called, such as {@code String.format} */
    boolean counts(String call, String subject) {
        boolean hasOwnRow = source == Source.LOCALE
                && throughJdk
                && MAY_IGNORE_LOCALE.matcher(call).matches();
        return !hasOwnRow && onlyIf.matcher(subject).find();
    }
}
