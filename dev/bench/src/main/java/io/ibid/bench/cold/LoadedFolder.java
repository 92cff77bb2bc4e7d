package io.ibid.bench.cold;

import io.ibid.bench.Documents;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A closed database with {@link Documents}, which a process of its own has inserted. */
record LoadedFolder(Path path, StoreVariant store, long jsonBytes) {

    static LoadedFolder create(Settings settings, StoreVariant store, int documents) throws IOException {
        Path path = Files.createTempDirectory(settings.folder(), "loaded");
        AtomicLong jsonBytes = new AtomicLong();
        try (AppProcess app = new AppProcess(path, store, List.of())) {
            Documents.load(documents, batch -> {
                List<String> texts =
                        batch.stream().map(Documents.Document::json).toList();
                texts.forEach(text -> jsonBytes.addAndGet(text.length()));
                app.call("insert", "[" + String.join(",", texts) + "]");
            });
        }
        return new LoadedFolder(path, store, jsonBytes.get());
    }

    static List<LoadedFolder> forEachStore(Settings settings, int documents) throws IOException {
        List<LoadedFolder> folders = new ArrayList<>();
        for (StoreVariant store : settings.stores()) {
            folders.add(create(settings, store, documents));
        }
        return folders;
    }

    AppProcess open() throws IOException {
        return new AppProcess(path, store, List.of());
    }
}
