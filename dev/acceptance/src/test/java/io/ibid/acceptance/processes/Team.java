package io.ibid.acceptance.processes;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Servers and peers as processes of their own, each with a folder that outlives it. Confined to one thread. */
final class Team implements AutoCloseable {

    private final Path folder;
    private final Path disk;
    private final List<String> launcher;
    private final SequencedMap<String, Child> members = new LinkedHashMap<>();
    private final List<SlowCable> cables = new ArrayList<>();

    Team(Path folder) {
        this(folder, folder, List.of());
    }

    /** The members' data is on the disk, while their logs go to the folder. */
    Team(Path folder, SmallDisk disk) {
        this(folder, disk.mountPoint(), disk.launcher());
    }

    private Team(Path folder, Path disk, List<String> launcher) {
        this.launcher = new ArrayList<>(launcher);
        this.folder = folder;
        this.disk = disk;
    }

    /** Gives this store to the members that start for the first time from now on. */
    Team with(StoreKind store) {
        launcher.addAll(List.of("env", StoreKind.VARIABLE + "=" + store));
        return this;
    }

    /** Starts a server, or starts it again in its folder. */
    Child server(String name, String... more) throws IOException {
        return start(name, "serve", "--peer", more);
    }

    /** Starts a small peer, or starts it again in its folder. */
    Child peer(String name, String... more) throws IOException {
        return start(name, "peer", "--listen", more);
    }

    private Child start(String name, String command, String listen, String... more) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of(command, "--data", data(name).toString()));
        arguments.addAll(List.of("--http", "127.0.0.1:0", "--api-key", Child.API_KEY, listen, "127.0.0.1:0"));
        arguments.addAll(List.of(more));
        Child member = Child.startWith(launcher, name, folder, arguments.toArray(String[]::new));
        members.put(name, member);
        return member;
    }

    Path data(String name) {
        return disk.resolve(name + "-data");
    }

    /** A cable that leads to the member and works. */
    SlowCable cableTo(Child member) {
        SlowCable cable = new SlowCable("to-" + member.name());
        cables.add(cable);
        cable.leadTo(member.peerAddress());
        cable.reconnect();
        return cable;
    }

    /** Runs a command against a member, which must succeed, and returns its output. */
    String command(Child member, String command, String... more) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--url", member.http().uri("/").toString(), "--api-key", Child.API_KEY));
        arguments.addAll(List.of(more));
        Child.Ended ended = Child.run(folder, arguments.toArray(String[]::new));
        if (ended.code() != 0) {
            throw new AssertionError(arguments + " failed: " + ended.err());
        }
        return ended.out();
    }

    /** Waits until the rows of a query satisfy the predicate, and returns them. */
    List<Value.Struct> await(Child member, String query, Predicate<List<Value.Struct>> wanted)
            throws IOException, InterruptedException {
        return await(member, query, wanted, Wait.LIMIT_MS);
    }

    /** Waits for the rows with an explicit time limit, for tests of timing. */
    List<Value.Struct> await(Child member, String query, Predicate<List<Value.Struct>> wanted, long limitMs) {
        Callable<List<Value.Struct>> rows = () -> member.http().require(query).items();
        return Wait.explained(() -> query + " at " + member.name() + "\n" + logs())
                .atMost(Duration.ofMillis(limitMs))
                .untilValue(rows, wanted);
    }

    /** Waits until a query returns {@code count} rows. */
    void awaitCount(Child member, String query, int count) throws IOException, InterruptedException {
        await(member, query, rows -> rows.size() == count);
    }

    /** Returns the logs of all processes since their last start. */
    String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (Child member : members.values()) {
            logs.append(member.name()).append(": ").append(member.log()).append('\n');
        }
        return logs.toString();
    }

    /** Returns the integer at a dotted path of a row. */
    static long number(Value.Struct row, String path) {
        Value value = row;
        for (String name : path.split("\\.", -1)) {
            value = value instanceof Value.Struct fields ? fields.get(name) : Value.MISSING;
        }
        if (value instanceof Value.Int(long number)) {
            return number;
        }
        throw new AssertionError("no number " + path + " in " + Json.write(row));
    }

    @Override
    public void close() {
        members.values().forEach(Child::close);
        cables.forEach(SlowCable::close);
    }
}
