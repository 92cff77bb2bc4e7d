package io.ibid.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Apps that share one list. They run at the same time, and each is killed while it writes.
 *
 * <p>An app reads one command from each line. It is offline until {@code sync}. It answers {@code add TITLE} with
 * {@code saved TITLE} once the write has returned, and {@code list} with {@code shown} and the titles of its live query.
 *
 * <p>With the variable {@code LIST_SERVER} it logs in with {@code LIST_TOKEN}, and trusts {@code LIST_CA}. Otherwise it
 * has the shared key {@code LIST_KEY}, listens at {@code LIST_PORT}, and dials {@code LIST_PEERS}, which commas separate.
 */
public final class KilledLists implements AutoCloseable {
    private static final int KILLS = Integer.getInteger("ibid.kills", 10);
    private static final int WRITES_IN_A_ROUND = 200;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Process> processes = new ArrayList<>();
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Set<String> acknowledged = new HashSet<>();
    private final AtomicInteger lastNumber = new AtomicInteger();
    private final SplittableRandom random = new SplittableRandom(1);

    /** Kills each app ten times, and returns their last runs. No name may begin with another. */
    public Collection<ListProcess> killWhileWriting(Map<String, Command> apps) throws Exception {
        for (int kill = 0; kill < KILLS; kill++) {
            List<Future<List<String>>> rounds = new ArrayList<>();
            startAndConverge(apps).forEach((name, run) -> {
                int writesBeforeKill = random.nextInt(1, WRITES_IN_A_ROUND / 4);
                rounds.add(threads.submit(() -> writeUntilKilled(name, run, writesBeforeKill)));
            });
            for (Future<List<String>> round : rounds) {
                acknowledged.addAll(round.get());
            }
        }
        Collection<ListProcess> survivors = startAndConverge(apps).values();
        assertThat(acknowledged).as("the kills have interrupted writes").hasSizeLessThan(sent.size());
        System.out.printf("%d kills kept all %d acknowledged writes%n", KILLS * apps.size(), acknowledged.size());
        return survivors;
    }

    /** Waits until one peer has all acknowledged titles and only sent ones, and until each app shows the same. */
    public void awaitAgreement(Collection<ListProcess> apps, Callable<Collection<String>> titlesOfOne) {
        Wait.untilAsserted(() -> {
            Collection<String> stored = titlesOfOne.call();
            assertThat(stored).containsAll(acknowledged).allMatch(sent::contains);
            for (ListProcess app : apps) {
                assertThat(app.shownTitles()).isEqualTo(Set.copyOf(stored));
            }
        });
    }

    public Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    /** Starts the apps, and waits until each shows all acknowledged writes, including a new one of each app. */
    private Map<String, ListProcess> startAndConverge(Map<String, Command> apps) throws IOException {
        Map<String, ListProcess> runs = new TreeMap<>();
        for (var app : apps.entrySet()) {
            runs.put(app.getKey(), new ListProcess(start(app.getValue())));
        }
        for (var app : runs.entrySet()) {
            String name = app.getKey();
            ListProcess run = app.getValue();
            // The app shows its own writes before it syncs, because the server's copy would hide a loss on the device.
            run.awaitTitles(acknowledged.stream()
                    .filter(title -> title.startsWith(name))
                    .collect(Collectors.toSet()));
            run.send("sync");
            sendWrite(name, run);
            acknowledged.add(run.readSaved());
        }
        runs.values().forEach(run -> run.awaitTitles(acknowledged));
        return runs;
    }

    /** Returns the titles that the app has acknowledged. */
    private List<String> writeUntilKilled(String name, ListProcess run, int writesBeforeKill) throws Exception {
        for (int i = 0; i < WRITES_IN_A_ROUND; i++) {
            sendWrite(name, run);
        }
        List<String> saved = new ArrayList<>();
        while (saved.size() < writesBeforeKill) {
            saved.add(run.readSaved());
        }
        saved.addAll(run.kill());
        return saved;
    }

    private void sendWrite(String name, ListProcess run) throws IOException {
        String title = name + "-" + lastNumber.incrementAndGet();
        sent.add(title);
        run.send("add " + title);
    }

    private Process start(Command command) throws IOException {
        Process process = command.with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .errorsTo(Redirect.INHERIT)
                .start();
        processes.add(process);
        return process;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
