package com.example.tasks;

import training.SyncTraining;

/** The run from which {@code mvn package} writes the JDK's class cache. It should do what the app does after its start. */
public final class CacheTraining {
    private CacheTraining() {}

    public static void main(String[] args) throws Exception {
        SyncTraining.run(ditto -> {
            TaskStore store = new TaskStore(ditto);
            new TaskScreen(ditto);
            store.setDone(store.add("train"), true);
            store.list();
        });
    }
}
