package io.ibid.peer.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Keeps this process from writing into a folder that has replaced one that it has locked. Files are opened by their
 * path, and after a rename that path may lead into another folder. So all code that creates, replaces or deletes a file
 * calls {@link #check} first. Thread-safe.
 */
public final class FolderFence implements AutoCloseable {
    private static final Map<Path, List<FolderFence>> FENCES = new ConcurrentHashMap<>();

    /**
     * A condition for writing below a folder. It runs before each acknowledgement of a write, so it must be cheap. Log
     * files are checked too, so it must hold no lock while it logs.
     */
    @FunctionalInterface
    public interface Check {
        /** @throws FilesLostException if the condition is permanently broken */
        void run() throws IOException;
    }

    private final Path folder;
    private final Check check;
    private final boolean isRepair;

    private FolderFence(Path folder, Check check, boolean isRepair) {
        this.folder = folder;
        this.check = check;
        this.isRepair = isRepair;
    }

    /**
     * Returns a fence whose check guards all paths below the folder until the fence is closed. Earlier fences are
     * checked first.
     */
    public static FolderFence around(Path folder, Check check) {
        return add(folder, check, false);
    }

    /**
     * As {@link #around}, for a check that restores files. It must precede the acknowledgement of a write to an open
     * file, but not the write itself.
     */
    public static FolderFence repairing(Path folder, Check repair) {
        return add(folder, repair, true);
    }

    private static FolderFence add(Path folder, Check check, boolean isRepair) {
        FolderFence fence = new FolderFence(folder.toAbsolutePath().normalize(), check, isRepair);
        FENCES.merge(
                fence.folder,
                List.of(fence),
                (earlier, added) ->
                        Stream.concat(earlier.stream(), added.stream()).toList());
        return fence;
    }

    /** Runs the checks of all fences around the path, if there are any. */
    public static void check(Path path) throws IOException {
        check(foldersAround(path), true);
    }

    /** @param folders the result of {@link #foldersAround}, which a frequent caller keeps */
    static void check(List<Path> folders, boolean withRepairs) throws IOException {
        for (Path folder : folders) {
            for (FolderFence fence : FENCES.getOrDefault(folder, List.of())) {
                if (withRepairs || !fence.isRepair) {
                    fence.check.run();
                }
            }
        }
    }

    /** Returns the path and its ancestors, innermost first. */
    static List<Path> foldersAround(Path path) {
        List<Path> folders = new ArrayList<>();
        for (Path folder = path.toAbsolutePath().normalize(); folder != null; folder = folder.getParent()) {
            folders.add(folder);
        }
        return folders;
    }

    /** Idempotent. */
    @Override
    public void close() {
        FENCES.computeIfPresent(folder, (path, fences) -> {
            List<FolderFence> others =
                    fences.stream().filter(fence -> !fence.equals(this)).toList();
            return others.isEmpty() ? null : others;
        });
    }
}
