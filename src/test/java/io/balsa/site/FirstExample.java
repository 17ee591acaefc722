package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Compiles and runs the first Java example of a page in this JVM, from the text that a reader would copy. */
public final class FirstExample {
    private static final Pattern JAVA = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern TYPE = Pattern.compile("(?m)^(?:public |final )*(?:class|record|interface) (\\w+)");

    private FirstExample() {}

    /**
     * Runs the example, which is a class without a package, and returns what it has printed.
     *
     * @param localize puts the ports and folders of the test into the source
     */
    public static String run(String page, Path folder, UnaryOperator<String> localize) throws Exception {
        String source = localize.apply(blocks(page).get(0));
        // The example prints to a field of its own, because other threads of this JVM may use System.out.
        compile(
                source.replace("System.out", "out").replaceFirst("}\\s*$", "static java.io.PrintStream out; }"),
                folder);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        URL[] classes = {folder.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, FirstExample.class.getClassLoader())) {
            Class<?> program = loader.loadClass(className(source));
            Field out = program.getDeclaredField("out");
            out.setAccessible(true);
            out.set(null, new PrintStream(printed, true, StandardCharsets.UTF_8));
            Method main = program.getMethod("main", String[].class);
            main.setAccessible(true);
            main.invoke(null, (Object) new String[0]);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    /** Returns all Java examples of a page. */
    static List<String> blocks(String page) throws IOException {
        return JAVA.matcher(SitePages.read(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Compiles a source into the folder. It may use the sources that were saved there before. */
    static void compile(String source, Path folder) throws IOException {
        String path = System.getProperty("java.class.path");
        String file = save(source, folder).toString();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-proc:none", "-cp", path, "-sourcepath", folder.toString(), file);
        assertThat(code).as("%s", errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    static Path save(String source, Path folder) throws IOException {
        Path place = source.startsWith("package com.shop;") ? folder.resolve("com/shop") : folder;
        return Files.writeString(Files.createDirectories(place).resolve(className(source) + ".java"), source);
    }

    private static String className(String source) {
        Matcher type = TYPE.matcher(source);
        assertThat(type.find()).as("this example declares a class:%n%s", source).isTrue();
        return type.group(1);
    }
}
