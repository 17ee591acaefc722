package io.balsa.rocksdb;

import io.balsa.model.OperatingSystem;
import io.balsa.model.OwnerOnly;
import io.balsa.storage.FolderRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** The native library of this process. An application's other dependencies may have brought an older one. */
final class Library {
    /** The version that Balsa is built and tested with. */
    static final String VERSION = "11.14.0";

    /** Older ones take Balsa's tables for damaged, or lack calls that it makes. */
    private static final int OLDEST_MAJOR = 9;

    private static boolean loaded;

    private Library() {}

    /**
     * Unpacks the library into a folder, under a fixed name. In the folder for temporary files each killed process
     * would leave a copy, so that one is used only when the other may not hold programs.
     *
     * <p>Windows deletes no library that is loaded, so a test could not remove its data folder. There the library has a
     * fixed place among the user's own temporary files.
     */
    static synchronized void load(Path inDataFolder) {
        Path folder = OperatingSystem.isWindows()
                ? Path.of(System.getProperty("java.io.tmpdir"), "balsa-rocksdb")
                : inDataFolder;
        List<Throwable> failures = new ArrayList<>();
        for (Optional<Path> place : List.of(Optional.of(folder), Optional.<Path>empty())) {
            try {
                loaded = loaded || loadFrom(place);
            } catch (IOException | RuntimeException | LinkageError e) {
                failures.add(e);
            }
        }
        if (!loaded) {
            throw new FolderRefusedException("the native library of RocksDB cannot be loaded (" + failures
                    + "). It needs Linux, macOS or Windows x64 with the C++ runtime, and 20 MB in " + folder
                    + " or java.io.tmpdir, on a file system that may hold programs. The slim archive has it for fewer"
                    + " platforms than the full one; nothing is lost");
        }
        requireUsable(version());
    }

    /** Returns the name that the library for this platform has in the jar. */
    static String fileName() {
        return Environment.getJniLibraryFileName("rocksdb");
    }

    private static boolean loadFrom(Optional<Path> folder) throws IOException {
        if (folder.isPresent()) {
            Files.createDirectories(folder.get(), OwnerOnly.folder());
        }
        NativeLibraryLoader.getInstance().loadLibrary(folder.map(Path::toString).orElse(null));
        RocksDB.loadLibrary();
        return true;
    }

    /** Returns the version that is loaded. The oldest ones do not tell theirs. */
    static String version() {
        try {
            return RocksDB.rocksdbVersion().toString();
        } catch (LinkageError unknown) {
            return "6 or older";
        }
    }

    static void requireUsable(String version) {
        if (majorOf(version) < OLDEST_MAJOR) {
            throw tooOld(version, "");
        }
    }

    /** Throws if the library is older than the one that may have written files which it rejects. */
    static void requireCurrent(String version, RuntimeException rejection) {
        if (majorOf(version) < majorOf(VERSION)) {
            throw tooOld(version, " (" + rejection.getMessage() + ")");
        }
    }

    private static int majorOf(String version) {
        return Integer.parseInt(version.split("\\D", 2)[0]);
    }

    private static FolderRefusedException tooOld(String version, String why) {
        return new FolderRefusedException("the class path has rocksdbjni " + version
                + ", which is too old for the state on disk" + why + ": set the version of org.rocksdb:rocksdbjni to "
                + VERSION + " in your build; nothing is lost");
    }
}
