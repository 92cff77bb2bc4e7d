package io.ibid.scenarios.reactnative;

import static java.util.stream.Collectors.joining;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.scenarios.KilledLists;
import io.ibid.scenarios.ListProcess;
import io.ibid.scenarios.ShopServer;
import io.ibid.scenarios.swift.SwiftSdk;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bundle of React Native, a Swift program with the query builder and a Java app share one list, and each is killed while it writes. */
@Tag("long")
final class MixedListTest {
    @TempDir
    Path folder;

    @Test
    void no_kill_loses_an_acknowledged_write_with_a_server() throws Exception {
        Map<String, Command> apps = apps();
        try (ShopServer server = ShopServer.forNotes(folder);
                KilledLists lists = new KilledLists()) {
            for (Command app : apps.values()) {
                app.with("LIST_SERVER", server.url())
                        .with("LIST_CA", server.caFile())
                        .with("LIST_TOKEN", "manager");
            }
            apps.get("react").with("LIST_CA_PEM", Files.readString(server.caFile()));

            Collection<ListProcess> survivors = lists.killWhileWriting(apps);

            lists.awaitAgreement(
                    survivors,
                    () -> server.execute("SELECT title FROM notes", Map.of()).stream()
                            .map(row -> (String) row.get("title"))
                            .toList());
        }
    }

    @Test
    void no_kill_loses_an_acknowledged_write_in_a_mesh() throws Exception {
        Map<String, Command> apps = apps();
        Map<String, Integer> ports = new HashMap<>();
        for (String name : apps.keySet()) {
            ports.put(name, FreePort.choose());
        }
        String key = SharedKey.generatePem();
        apps.forEach((name, app) -> app.with("LIST_KEY", key)
                .with("LIST_PORT", ports.get(name))
                .with("LIST_PEERS", addressesWithout(name, ports)));
        try (KilledLists lists = new KilledLists()) {
            Collection<ListProcess> survivors = lists.killWhileWriting(apps);

            lists.awaitAgreement(survivors, survivors.iterator().next()::shownTitles);
        }
    }

    private static String addressesWithout(String name, Map<String, Integer> ports) {
        return ports.keySet().stream()
                .filter(other -> !other.equals(name))
                .map(other -> "127.0.0.1:" + ports.get(other))
                .collect(joining(","));
    }

    private Map<String, Command> apps() throws Exception {
        Map<String, Command> apps = new TreeMap<>();
        apps.put("react", new ReactNativeSdk().program("sharedList"));
        apps.put("java", java());
        apps.put("swift", new SwiftSdk().sharedList());
        for (var app : apps.entrySet()) {
            app.getValue().in(Files.createDirectories(folder.resolve(app.getKey())));
        }
        return apps;
    }

    private Command java() throws Exception {
        Path classes = folder.resolve("classes");
        Path source = Checkout.ROOT.resolve("sdks/scenarios/src/test/resources/three-apps/SharedList.java");
        String libraries = System.getProperty("java.class.path");
        Command.of(Command.JDK.resolve("bin/javac"), "-proc:none", "-cp", libraries, "-d", classes, source)
                .output();
        return Command.java("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + folder, "-cp", classes + ":" + libraries)
                .arguments("SharedList");
    }
}
