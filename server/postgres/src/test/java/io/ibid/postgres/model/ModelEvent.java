package io.ibid.postgres.model;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** What may happen beside the daily work. A seed allows only a few kinds, since each one excuses some outcomes. */
enum ModelEvent {
    /** Devices guess the next key of a sequence. */
    COLLISION(60),
    MIGRATION(40),
    RETRY(50),
    UNDO(35),
    EVICTION(25),
    RESYNC(20),
    RESYNC_KEEPING_IBID(10),
    RESTORE(35),
    ROLLBACK(20),
    COMPOSITE_KEY(15),
    UPSERT_BESIDE_DELETION(15),
    TABLE_RESTORE(15);

    private final int percentOfSeeds;

    ModelEvent(int percentOfSeeds) {
        this.percentOfSeeds = percentOfSeeds;
    }

    static List<ModelEvent> choose(Random random) {
        return Stream.of(values())
                .filter(event -> random.nextInt(100) < event.percentOfSeeds)
                .toList();
    }
}
