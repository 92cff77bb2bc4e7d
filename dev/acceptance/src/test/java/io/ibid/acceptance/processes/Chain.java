package io.ibid.acceptance.processes;

import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A server and two small peers as processes; the end reaches the server only through the middle:
 *
 * <pre>
 *   end ── middle ── server
 * </pre>
 *
 * Each can be killed and started again in its folder. Confined to one thread, except {@link #endpoint}.
 */
final class Chain implements AutoCloseable {
    enum Role {
        SERVER,
        MIDDLE,
        END
    }

    private static final int ROLES = Role.values().length;

    private final Path folder;
    private final List<String> collections;
    private final @Nullable WrongClock clock;
    private final SlowCable inner = new SlowCable("middle-server");
    private final SlowCable outer = new SlowCable("end-middle");
    private final Child[] members = new Child[ROLES];
    private final Endpoint[] endpoints = new Endpoint[ROLES];

    /** @param collections what the small peers subscribe to */
    Chain(Path folder, List<String> collections) throws IOException {
        this(folder, collections, null);
    }

    /** @param clock the clock of the middle peer, or null for the machine's */
    Chain(Path folder, List<String> collections, @Nullable WrongClock clock) throws IOException {
        this.folder = folder;
        this.collections = collections;
        this.clock = clock;
        try {
            for (Role role : Role.values()) {
                start(role);
            }
            cables().forEach(SlowCable::reconnect);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /** Starts a member that is not running. */
    void start(Role role) throws IOException {
        String name = role.name().toLowerCase(Locale.ROOT);
        Child member = role == Role.MIDDLE && clock != null
                ? Child.startWithClock(name, folder, clock, arguments(role))
                : Child.start(name, folder, arguments(role));
        members[role.ordinal()] = member;
        synchronized (endpoints) {
            endpoints[role.ordinal()] = member.http();
        }
        switch (role) {
            case SERVER -> inner.leadTo(member.peerAddress());
            case MIDDLE -> outer.leadTo(member.peerAddress());
            case END -> {}
        }
    }

    private String[] arguments(Role role) {
        List<String> arguments = new ArrayList<>();
        boolean isServer = role == Role.SERVER;
        arguments.addAll(List.of(
                isServer ? "serve" : "peer",
                "--data",
                folder.resolve(role.name()).toString()));
        arguments.addAll(List.of("--http", "127.0.0.1:0", "--api-key", Child.API_KEY));
        arguments.addAll(List.of(isServer ? "--peer" : "--listen", "127.0.0.1:0"));
        if (!isServer) {
            arguments.addAll(List.of("--connect", (role == Role.MIDDLE ? inner : outer).address()));
            for (String collection : collections) {
                arguments.addAll(List.of("--subscribe", "SELECT * FROM " + collection));
            }
        }
        return arguments.toArray(String[]::new);
    }

    Child member(Role role) {
        return members[role.ordinal()];
    }

    /** Returns the endpoint of the process that has this role now, or had it last. Thread-safe. */
    Endpoint endpoint(Role role) {
        synchronized (endpoints) {
            return endpoints[role.ordinal()];
        }
    }

    List<SlowCable> cables() {
        return List.of(inner, outer);
    }

    /** Returns the cables that end at a member. */
    List<SlowCable> cables(Role role) {
        return switch (role) {
            case SERVER -> List.of(inner);
            case MIDDLE -> cables();
            case END -> List.of(outer);
        };
    }

    /** Waits until all three show the same documents of a collection, and returns them. */
    Contents awaitAgreement(String collection) throws IOException, InterruptedException {
        Callable<String> differences = () -> {
            List<Contents> all = contents(collection);
            return "no agreement on " + collection + ". Server and middle: "
                    + all.get(0).difference(all.get(1)) + ". Middle and end: "
                    + all.get(1).difference(all.get(2)) + "\n" + logs();
        };
        return Wait.explained(differences)
                .everyMs(50)
                .untilValue(
                        () -> contents(collection),
                        all -> all.get(0).isSameAs(all.get(1)) && all.get(1).isSameAs(all.get(2)))
                .getFirst();
    }

    private List<Contents> contents(String collection) throws IOException, InterruptedException {
        List<Contents> all = new ArrayList<>();
        for (Role role : Role.values()) {
            all.add(Contents.of(endpoint(role), collection));
        }
        return all;
    }

    /** Returns the logs of all processes. */
    String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (Child member : members) {
            logs.append(member.name()).append(": ").append(member.log()).append('\n');
        }
        return logs.toString();
    }

    @Override
    public void close() {
        for (Child member : members) {
            if (member != null) {
                member.close();
            }
        }
        cables().forEach(SlowCable::close);
    }
}
