package service;

import java.util.Map;
import training.SyncTraining;

/** The run from which {@code mvn package} writes the JDK's class cache. It should do what the service does after its start. */
public final class CacheTraining {
    private CacheTraining() {}

    public static void main(String[] args) throws Exception {
        SyncTraining.run(ditto -> {
            Service service = new Service(ditto);
            service.done(service.add(Map.of("title", "train"))._id(), true);
            service.list();
        });
        Service.main(args);
    }
}
