package io.ibid.cli.service;

import io.ibid.cli.terminal.Installation;
import io.ibid.testbed.Broker;
import io.ibid.testbed.ClusterFailure;
import io.ibid.testbed.KafkaJars;
import io.ibid.testbed.LocalKafka;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid kafka}: runs Apache Kafka's brokers on loopback, or one of Kafka's own tools. */
@Command(
        name = "kafka",
        description = {
            "Run Apache Kafka on this machine, to try a cluster or a change feed.",
            "Maven fetches Kafka's published jars on first use, unless IBID_KAFKA_HOME names an unpacked release. "
                    + "The brokers listen on 127.0.0.1, and keep their ports and data across restarts. "
                    + "A broker that is killed starts again after 10 s."
        },
        modelTransformer = KafkaCommand.ToolArguments.class,
        footerHeading = "%nExample:%n",
        footer = {
            "  ./ibid kafka --data ./kafka --brokers 3 --port 9092",
            "  ./ibid kafka topics --bootstrap-server 127.0.0.1:9092 --list"
        })
public final class KafkaCommand implements Callable<Integer> {
    private static final Duration RESTART_DELAY = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Option(names = "--data", paramLabel = "DIR", description = "The folder of the brokers. Created if missing.")
    private @Nullable Path data;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description = "Number of brokers, 1 to 9. Three survive the loss of one. Default: the folder's, or 1.")
    private @Nullable Integer brokers;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Port of the first broker; the others follow it. Default: the folder's, or free ports.")
    private @Nullable Integer port;

    @Parameters(
            paramLabel = "TOOL",
            description = "Run Kafka's console-consumer or topics tool instead, with the arguments that follow.")
    private List<String> tool = List.of();

    @Spec
    private CommandSpec spec;

    private final CountDownLatch stopping = new CountDownLatch(1);

    /** Passes all arguments after a tool's name to the tool. */
    static final class ToolArguments implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            command.parser().stopAtPositional(true);
            return command;
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            return tool.isEmpty() ? runBrokers() : runTool();
        } catch (ClusterFailure e) {
            if (stopping.getCount() == 0) {
                return 0; // a signal ended the brokers while they started
            }
            throw CommandFailure.failure(String.valueOf(e.getMessage()));
        }
    }

    private int runBrokers() throws InterruptedException {
        if (data == null) {
            throw CommandFailure.usage("name the folder of the brokers with --data DIR");
        }
        if (brokers != null && (brokers < 1 || brokers > LocalKafka.BROKERS_MAX)) {
            throw CommandFailure.usage("--brokers " + brokers + " is out of range: 1 to " + LocalKafka.BROKERS_MAX);
        }
        int portMax = 65_536 - LocalKafka.BROKERS_MAX;
        if (port != null && (port < 0 || port > portMax)) {
            throw CommandFailure.usage("--port " + port + " is out of range: 0 to " + portMax);
        }
        LocalKafka kafka = LocalKafka.open(
                data, brokers, port == null || port == 0 ? null : port, KafkaJars.find(this::printNotice));
        Thread hook = new Thread(() -> {
            stopping.countDown();
            kafka.close();
            Runtime.getRuntime().halt(0);
        });
        Runtime.getRuntime().addShutdownHook(hook);
        try (kafka) {
            kafka.start().brokers().forEach(this::announce);
            PrintWriter out = spec.commandLine().getOut();
            out.println("ready kafka=" + kafka.bootstrap());
            out.flush();
            supervise(kafka.brokers());
            return 0;
        } finally {
            if (stopping.getCount() > 0) {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }

    /** Restarts brokers that exit, until a signal arrives or none is left. */
    private void supervise(List<Broker> all) throws InterruptedException {
        Duration[] down = all.stream().map(broker -> Duration.ZERO).toArray(Duration[]::new);
        while (!stopping.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            if (all.stream().noneMatch(Broker::isAlive)) {
                // Ctrl-C reaches the brokers and this process at the same moment.
                if (stopping.await(1, TimeUnit.SECONDS)) {
                    return;
                }
                throw CommandFailure.failure("all brokers have exited; their logs are in " + data + ". "
                        + Installation.CURRENT.program() + " kafka starts them again");
            }
            for (int i = 0; i < down.length; i++) {
                Broker broker = all.get(i);
                if (broker.isAlive()) {
                    continue;
                }
                if (down[i].isZero()) {
                    printNotice(broker + " has exited, and starts again in " + RESTART_DELAY.toSeconds() + " s");
                }
                down[i] = down[i].plus(POLL_INTERVAL);
                if (down[i].compareTo(RESTART_DELAY) >= 0) {
                    down[i] = Duration.ZERO;
                    broker.launch();
                    announce(broker);
                }
            }
        }
    }

    private int runTool() throws IOException, InterruptedException {
        KafkaJars.Tool chosen = switch (tool.getFirst()) {
            case "console-consumer" -> KafkaJars.Tool.CONSOLE_CONSUMER;
            case "topics" -> KafkaJars.Tool.TOPICS;
            default ->
                throw CommandFailure.usage(
                        "unknown tool '" + tool.getFirst() + "'; the tools are console-consumer and topics");
        };
        if (data != null || brokers != null || port != null) {
            throw CommandFailure.usage("--data, --brokers and --port start brokers; give " + tool.getFirst()
                    + " their address with --bootstrap-server HOST:PORT");
        }
        Process process = new ProcessBuilder(
                        KafkaJars.find(this::printNotice).command(chosen, tool.subList(1, tool.size())))
                .inheritIO()
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        return process.waitFor();
    }

    private void announce(Broker broker) {
        printNotice(broker + ": pid " + broker.pid() + ", " + broker.address() + ", " + broker.folder());
    }

    private void printNotice(String notice) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(notice);
        err.flush();
    }
}
