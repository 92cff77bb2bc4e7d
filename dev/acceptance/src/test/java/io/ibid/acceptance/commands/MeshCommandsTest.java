package io.ibid.acceptance.commands;

import static io.ibid.acceptance.mesh.Fixture.CARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.cli.Main;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The output and the exit codes of {@code doctor}, and the mesh in {@code status}. */
@Tag("slow")
class MeshCommandsTest {
    private final Fixture fixture = new Fixture();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    private int run(String command, String url, String... more) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        String[] arguments = Stream.concat(Stream.of(command, "--url", url, "--api-key", Fixture.KEY), Stream.of(more))
                .toArray(String[]::new);
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }

    @Test
    void doctor_exits_1_until_the_cause_is_fixed() {
        Member kitchen = fixture.peer("kitchen").subscribe(CARS).start();
        Member till = fixture.peer("till");
        String url = till.serve();
        till.start(kitchen.address());

        assertThat(run("doctor", url)).isEqualTo(1);
        assertThat(out.toString().lines())
                .hasSize(3)
                .startsWith("no_subscription", "  This peer has no subscription, so it receives no documents.");
        assertThat(out.toString()).contains("  What to do: Subscribe to");
        assertThat(run("doctor", url, "--format", "json")).isEqualTo(1);
        assertThat(out.toString())
                .startsWith("{\"findings\":[{\"_id\":\"no_subscription\",")
                .contains("\"healthy\":false");
        assertThat(run("doctor", url, "--ignore", "no_subscription")).isZero();

        till.subscribe(CARS).awaitHealthy(1);
        assertThat(run("doctor", url)).isZero();
        assertThat(out.toString()).isEqualToIgnoringNewLines("All is well: no problem found, 1 remote peer connected.");
        assertThat(run("doctor", url, "--format", "json")).isZero();
        assertThat(out.toString()).isEqualToIgnoringNewLines("{\"findings\":[],\"healthy\":true}");
    }

    @Test
    void doctor_exits_3_when_it_cannot_ask() throws IOException {
        assertThat(run("doctor", "http://" + Fixture.closedPort())).isEqualTo(3);
        assertThat(err.toString()).startsWith("error: cannot connect to");
        assertThat(run("doctor", fixture.peer("till").serve(options -> options.operatorKey("another-key-than-ours"))))
                .isEqualTo(3);
        assertThat(err.toString()).contains("rejected the API key");
        assertThat(run("doctor", "no url")).isEqualTo(2);
        try (FakeServer old = new FakeServer()) {
            old.version = "0.5.0";
            assertThat(Main.run(
                            new PrintWriter(out),
                            new PrintWriter(err),
                            "doctor",
                            "--url",
                            old.url(),
                            "--api-key",
                            FakeServer.KEY))
                    .isEqualTo(3);
            assertThat(err.toString()).contains("runs Ibid 0.5.0", "needs 0.6.0 or later");
        }
    }

    @Test
    void status_draws_the_mesh_with_escaped_names() {
        Member till = fixture.peer("till").subscribe(CARS).start();
        Member relay = fixture.peer("\u001b[2Jrelay").start(till.address());
        fixture.peer("kitchen").subscribe(CARS).start(relay.address());
        String url = till.serve();
        Wait.until(
                () -> till.database.mesh().graph().others(),
                others -> others.size() == 2 && others.stream().allMatch(other -> other.description() != null));

        assertThat(run("status", url)).isZero();
        assertThat(out.toString())
                .startsWith("0 collections")
                .contains(
                        "1 peer\n",
                        "3 devices in the mesh, 2 links",
                        "till (this peer)",
                        "└─ \\u001b[2Jrelay",
                        "   └─ kitchen")
                .doesNotContain("\u001b");
        assertThat(run("doctor", url)).isEqualTo(1);
        assertThat(out.toString()).contains("\\u001b[2Jrelay").doesNotContain("\u001b");
        assertThat(run("status", url, "--format", "json")).isZero();
        assertThat(((Value.Struct) Json.parse(out.toString())).get("mesh")).isInstanceOf(Value.Struct.class);
    }

    @Test
    void status_watch_prints_each_new_state_into_a_pipe() throws InterruptedException {
        Member till = fixture.peer("till").subscribe(CARS).start();
        String url = till.serve();
        Thread watch = Thread.ofVirtual().start(() -> run("status", url, "--watch"));
        try {
            Wait.until(out::toString, text -> text.contains("1 device in the mesh"));
            fixture.peer("kitchen").start(till.address());
            Wait.until(out::toString, text -> text.contains("└─ kitchen") && text.contains("no_subscription"));
        } finally {
            watch.interrupt();
            watch.join();
        }
        assertThat(out.toString()).containsOnlyOnce("1 device in the mesh");
    }
}
