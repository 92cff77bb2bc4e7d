package io.ibid.bench.libibid;

import io.ibid.bench.BenchmarkFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Starts the apps of one benchmark, whose files lie in its folder. */
record Apps(Programs programs, Path folder) {

    Path newDatabase() throws IOException {
        return Files.createTempDirectory(folder, "database");
    }

    App start(Product product, Path database) throws IOException, InterruptedException {
        return new App(programs.app(product, database), folder);
    }

    /** Fills a new database of Ibid, closes it, and returns its folder. */
    Path loadedDatabase(int documents) throws IOException, InterruptedException {
        Path database = newDatabase();
        try (App loader = start(Product.IBID, database)) {
            loader.loadMs(documents);
        }
        return database;
    }

    /** Starts a process that has the documents. Ibid opens the loaded database, and the others insert them. */
    App startSender(Product product, Path loaded, int documents) throws IOException, InterruptedException {
        App sender = start(product, product == Product.IBID ? loaded : newDatabase());
        if (product != Product.IBID) {
            sender.loadMs(documents);
        }
        return sender;
    }

    /** Measures from the start of a process of Ibid until it has printed the first row of a query. */
    double firstRowMs(Path database) throws IOException, InterruptedException {
        ProcessBuilder command = programs.app(Product.IBID, database);
        long startedNs = System.nanoTime();
        try (App app = new App(command, folder)) {
            if (app.call("first") != 1) {
                throw new BenchmarkFailure("the database " + database + " has no document");
            }
            return (System.nanoTime() - startedNs) / 1e6;
        }
    }
}
