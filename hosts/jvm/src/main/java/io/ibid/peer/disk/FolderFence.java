package io.ibid.peer.disk;

import java.io.IOException;
import java.nio.file.Path;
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

    private FolderFence(Path folder, Check check) {
        this.folder = folder;
        this.check = check;
    }

    /**
     * Returns a fence whose check guards all paths below the folder until the fence is closed. Earlier fences are
     * checked first.
     */
    public static FolderFence around(Path folder, Check check) {
        FolderFence fence = new FolderFence(folder.toAbsolutePath().normalize(), check);
        FENCES.merge(
                fence.folder,
                List.of(fence),
                (earlier, added) ->
                        Stream.concat(earlier.stream(), added.stream()).toList());
        return fence;
    }

    /** Runs the checks of all fences around the path, if there are any. */
    public static void check(Path path) throws IOException {
        for (Path folder = path.toAbsolutePath().normalize(); folder != null; folder = folder.getParent()) {
            for (FolderFence fence : FENCES.getOrDefault(folder, List.of())) {
                fence.check.run();
            }
        }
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
