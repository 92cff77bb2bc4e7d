package io.ibid.acceptance.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples work as their pages describe, when started by the commands on those pages. */
@Tag("slow")
class ExamplesTest {
    private static final Path EXAMPLES = Checkout.ROOT.resolve("examples");
    private static final int LINES_MAX = 200;

    @TempDir
    private Path folder;

    private final List<Example> started = new java.util.ArrayList<>();
    private int firstPort;
    private int secondPort;

    @BeforeEach
    void choosePorts() throws IOException {
        firstPort = FreePort.choose();
        secondPort = FreePort.choose();
    }

    @AfterEach
    void endAll() {
        started.forEach(Example::close);
    }

    /** The commands of an example's page that name ports, with ports that are free. */
    private List<String> commands(String name) throws IOException {
        return commands(name, false);
    }

    private List<String> commands(String name, boolean withKey) throws IOException {
        String page = Files.readString(EXAMPLES.resolve(name).resolve("README.md"));
        List<String> commands = page.lines()
                .filter(line -> line.startsWith("./ibid example " + name + " "))
                .filter(line -> line.contains("--shared-key") == withKey)
                .map(line -> line.replaceFirst("406[124]", String.valueOf(firstPort))
                        .replaceFirst("4063", String.valueOf(secondPort)))
                .toList();
        assertThat(commands).as("the commands of %s", name).hasSize(2);
        return commands;
    }

    private Example start(String command) throws IOException {
        Example example = Example.start(EXAMPLES, command, folder);
        started.add(example);
        return example;
    }

    @Test
    @Tag("long")
    void tasks_are_shared_by_terminals() throws Exception {
        Example ann = start(commands("tasks").get(0));
        Example bob = start(commands("tasks").get(1));
        ann.says("(nothing to do)");
        bob.says("(nothing to do)");
        ann.type("add milk");
        bob.says("1 [ ] milk");
        bob.type("done 1");
        ann.says("1 [x] milk");
        ann.type("add eggs");
        bob.says("2 [ ] eggs");
        bob.type("remove 1");
        ann.says("1 [ ] eggs");
        bob.type("done 7");
        bob.says("there is no task 7");
        bob.type("quit");
        assertThat(bob.ended()).isZero();
        ann.type("undo 1");
        ann.type("done 1");
        ann.says("1 [x] eggs");
        Example again = start(commands("tasks").get(1));
        again.says("1 [x] eggs");
        ann.type("add tea");
        ann.says("2 [ ] tea");
        again.says("2 [ ] tea");
        ann.type("edit 2");
        ann.says("Title? Enter keeps: tea");
        again.type("done 2");
        ann.says("2 [x] tea");
        ann.type("green tea");
        ann.says("Done? Enter keeps: no");
        ann.type("");
        again.says("2 [x] green tea");
        ann.type("edit 2");
        ann.says("Title? Enter keeps: green tea");
        again.type("remove 2");
        again.type("undo 1");
        ann.says("1 [ ] eggs");
        ann.type("black tea");
        ann.type("");
        again.says("2 [x] black tea");
        ann.endInput();
        assertThat(ann.ended()).isZero();
    }

    @Test
    @Tag("long")
    void tasks_need_only_a_key() throws Exception {
        Files.writeString(folder.resolve("family.pem"), SharedKey.generatePem());
        Example ann = start(commands("tasks", true).get(0));
        Example bob = start(commands("tasks", true).get(1));
        ann.type("add milk");
        bob.says("1 [ ] milk");
    }

    @Test
    @Tag("long")
    @Tag("long")
    void a_chat_needs_only_a_key() throws Exception {
        Files.writeString(folder.resolve("friends.pem"), SharedKey.generatePem());
        Example ann = start(commands("chat", true).get(0));
        Example bob = start(commands("chat", true).get(1));
        ann.type("hello");
        bob.says("ann: hello");
    }

    @Test
    @Tag("long")
    void the_logbook_catches_up_over_named_pipes_after_a_kill() throws Exception {
        Command.of(Programs.require("mkfifo"), "left", "right").in(folder).output();
        Files.writeString(folder.resolve("logbook.key"), SharedKey.generatePem());
        List<String> commands = Files.readAllLines(EXAMPLES.resolve("serial/README.md")).stream()
                .filter(line -> line.startsWith("./ibid example serial ") && !line.contains("/dev/"))
                .toList();
        Example bridge = start(commands.get(0));
        Example engine = start(commands.get(1));
        bridge.type("full ahead");
        engine.says("* full ahead");
        engine.close();
        bridge.type("stop");
        start(commands.get(1)).says("* stop");
        bridge.endInput();
        assertThat(bridge.ended()).isZero();
    }

    @Test
    @Tag("long")
    void a_terminal_keeps_the_line_that_is_typed_while_tasks_arrive_above_it() throws Exception {
        Programs.require("tmux");
        try (Tmux tmux = new Tmux(folder)) {
            Tmux.Screen ann =
                    tmux.open("ann", Example.java(EXAMPLES, commands("tasks").get(0)), Example.ENVIRONMENT);
            ann.endsWith("(nothing to do)\n>");
            // Bob dials Ann, and would warn while she is not there: he starts after her, and quits before her.
            Tmux.Screen bob =
                    tmux.open("bob", Example.java(EXAMPLES, commands("tasks").get(1)), Example.ENVIRONMENT);
            bob.endsWith("(nothing to do)\n>");
            ann.press("add milk", "Enter");
            bob.endsWith("1 [ ] milk\n>");
            bob.press("do", "Tab"); // done
            bob.press("1");
            ann.press("add eggs", "Enter");
            bob.endsWith("1 [ ] milk\n2 [ ] eggs\n> done 1");
            bob.press("", "Enter");
            ann.endsWith("1 [x] milk\n2 [ ] eggs\n>");
            bob.press("quit", "Enter");
            bob.endsWith("> quit\nexit code 0");
            ann.press("qu", "C-c");
            ann.endsWith("> qu\nexit code 0");
        }
    }

    @Test
    @Tag("long")
    void a_chat_passes_through_whoever_stands_between() throws Exception {
        Example ann = start(commands("chat").get(0));
        Example bob = start(commands("chat").get(1));
        Example eve = start("./ibid example chat eve --connect " + secondPort);
        ann.says("You are ann");
        ann.type("hello");
        eve.says("ann: hello");
        eve.type("hello, Ann");
        ann.says("eve: hello, Ann");
        bob.says("(2 neighbours)");
        bob.endInput();
        assertThat(bob.ended()).isZero();
        ann.says("(0 neighbours)");
        ann.type("anybody there?");
        Example back = start(commands("chat").get(1));
        back.says("ann: anybody there?");
        eve.says("ann: anybody there?");
    }

    @Test
    @Tag("long")
    void a_till_runs_a_day_of_orders_with_its_kitchen() throws Exception {
        Example till = start(commands("till").get(0));
        Example kitchen = start(commands("till").get(1));
        kitchen.says("open orders:");
        till.type("order soup");
        kitchen.says("[1 soup ordered]");
        kitchen.type("cooked 1");
        till.says("[1 soup cooked]");
        till.type("serve 1 7");
        till.type("order pie");
        kitchen.says("open orders: [2 pie ordered]");
        till.type("serve 2 5");
        till.type("drawer");
        till.says("in the drawer: 12");
        kitchen.says("open orders:\n");
        till.type("close");
        till.says("evicted 2, 2 sales kept");
        kitchen.type("close");
        kitchen.says("evicted 2, 0 sales kept");
        till.type("order tea");
        kitchen.says("[1 tea ordered]");
    }

    @Test
    void an_example_is_short_and_listed_with_a_page() throws IOException {
        String list = Files.readString(EXAMPLES.resolve("README.md"));
        try (Stream<Path> files = Files.walk(EXAMPLES)) {
            List<Path> sources = files.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> !file.toString().contains("/src/test/"))
                    .toList();
            assertThat(sources).hasSize(18).allSatisfy(source -> {
                assertThat(lines(source)).isLessThan(LINES_MAX);
                assertThat(list).contains("(" + EXAMPLES.relativize(source).getName(0) + "/README.md)");
            });
        }
    }

    private static long lines(Path file) {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
