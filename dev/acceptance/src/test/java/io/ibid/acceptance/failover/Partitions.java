package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testbed.Broker;
import io.ibid.testbed.Clients;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.Increments;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalKafka;
import io.ibid.testbed.Reply;
import io.ibid.testkit.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * The process of {@link PartitionTest} that has the brokers and the clients. It drops packets in the namespaces of the
 * servers, while clients keep reaching all of them. Each partition lasts until it has shown its effect.
 */
final class Partitions {
    static final String BROKERS = "10.9.0.1";
    static final List<String> SERVERS = List.of("10.9.0.11", "10.9.0.12", "10.9.0.13");

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Which packets a server loses. */
    private enum Loss {
        BOTH,
        INCOMING,
        OUTGOING
    }

    private final String nft;
    private final List<List<String>> entries;
    private final LocalKafka kafka;
    private final LocalCluster cluster;
    private final Increments increments = new Increments("counters");
    private final Register register;

    private Partitions(String nft, List<List<String>> entries, LocalKafka kafka, LocalCluster cluster) {
        this.nft = nft;
        this.entries = entries;
        this.kafka = kafka;
        this.cluster = cluster;
        this.register = new Register(cluster);
    }

    /**
     * The arguments are a folder, the path of nft, and for each server the lines of the command that enters its
     * namespace.
     */
    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        List<List<String>> entries = Stream.of(arguments)
                .skip(2)
                .map(entry -> entry.lines().toList())
                .toList();
        LocalKafka kafka = LocalKafka.startOn(BROKERS, folder.resolve("kafka"), 3);
        try (LocalCluster cluster =
                new LocalCluster(folder, kafka.bootstrap(), "a-key-for-partitions", LocalCluster.SMALL_JVM)) {

            String patient = Workloads.patientStart(folder);
            for (int i = 0; i < SERVERS.size(); i++) {
                IbidProcess server = cluster.addServer("--plain-http", "--checkpoint-interval=20", patient);
                server.moveTo(entries.get(i), SERVERS.get(i));
                server.launch();
            }
            cluster.servers().forEach(IbidProcess::awaitReady);
            new Partitions(arguments[1], entries, kafka, cluster).run();
        } finally {
            kafka.kill();
        }
    }

    private void run() throws Exception {
        Clients clients = new Clients();
        clients.start(cluster.servers(), PAUSE, increments::write);
        clients.start(cluster.servers(), PAUSE, register::readOrWrite);
        heal();
        for (Loss loss : Loss.values()) {
            cutLeaderFromBrokers(loss, loss == Loss.INCOMING ? LocalCluster.MAIN_DATABASE : Register.DATABASE);
            cutLeaderFromServers(loss);
        }
        cutLeaderFromTheBrokerOfItsLog();
        cutAllFromBrokers();
        clients.close();

        assertThat(clients.failures()).isEmpty();
        assertThat(increments.violations(cluster.retry(increments::read).items()))
                .isEmpty();
        register.check(cluster);
        cluster.awaitEqualHashes();
        report("%d increments acknowledged, %d refused, %d unknown; %s"
                .formatted(
                        increments.count(Reply.Outcome.ACKNOWLEDGED),
                        increments.count(Reply.Outcome.REFUSED),
                        increments.count(Reply.Outcome.UNKNOWN),
                        register));
    }

    /** The old leader still gets requests, from clients and from servers, and its records arrive late. */
    private void cutLeaderFromBrokers(Loss loss, String database) throws Exception {
        IbidProcess leader = cluster.awaitLeader(database);
        drop(leader, loss, BROKERS, kafka.brokers().stream().map(Broker::port).toList());
        awaitTakeover(leader, database);
        heal();
    }

    private void cutLeaderFromTheBrokerOfItsLog() throws Exception {
        IbidProcess leader = cluster.awaitLeader(Register.DATABASE);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
            String topic = admin.listTopics().names().get().stream()
                    .filter(name -> name.contains(Register.DATABASE))
                    .findFirst()
                    .orElseThrow();
            int port = admin.describeTopics(List.of(topic))
                    .allTopicNames()
                    .get()
                    .get(topic)
                    .partitions()
                    .getFirst()
                    .leader()
                    .port();
            drop(leader, Loss.BOTH, BROKERS, List.of(port));
        }
        awaitTakeover(leader, Register.DATABASE);
        heal();
    }

    private void cutLeaderFromServers(Loss loss) throws Exception {
        IbidProcess leader = cluster.awaitLeader(Register.DATABASE);
        drop(leader, loss, "{ " + String.join(", ", SERVERS) + " }", List.of());
        IbidProcess other = other(leader);
        // A busy machine may move the database meanwhile, and then the former leader fails instead.
        cluster.await(
                "a failed forwarding",
                () -> register.write(other).isAcknowledged()
                        && register.write(leader).isAcknowledged(),
                both -> !both);
        cluster.retry(register::write);
        heal();
    }

    private void cutAllFromBrokers() throws Exception {
        for (IbidProcess server : cluster.servers()) {
            drop(
                    server,
                    Loss.INCOMING,
                    BROKERS,
                    kafka.brokers().stream().map(Broker::port).toList());
        }
        for (IbidProcess server : cluster.servers()) {
            cluster.await("a refusal by " + server, () -> register.write(server), reply -> {
                assertThat(reply.outcome()).as("%s", reply).isIn(Reply.Outcome.REFUSED, Reply.Outcome.UNKNOWN);
                return reply.status() == 503;
            });
        }
        heal();
    }

    private void awaitTakeover(IbidProcess leader, String database) {
        IbidProcess other = other(leader);
        cluster.await(
                "a write to " + database + " without " + leader,
                () -> database.equals(Register.DATABASE) ? register.write(other) : increments.write(other),
                Reply::isAcknowledged);
        report("another server has taken over");
        // The history shows whether this read is stale.
        register.read(leader).join();
    }

    private IbidProcess other(IbidProcess server) {
        return cluster.servers().get((cluster.servers().indexOf(server) + 1) % SERVERS.size());
    }

    /** @param ports of the remote hosts; empty for all */
    private void drop(IbidProcess server, Loss loss, String hosts, List<Integer> ports) throws Exception {
        report(server + " loses packets (" + loss + ") of " + hosts + " " + ports);
        String set = ports.toString().replace('[', '{').replace(']', '}');
        String incoming = "ip saddr " + hosts + (ports.isEmpty() ? "" : " tcp sport " + set) + " drop;";
        String outgoing = "ip daddr " + hosts + (ports.isEmpty() ? "" : " tcp dport " + set) + " drop;";
        nft(server, """
                table ip partition {
                  chain incoming { type filter hook input priority 0; %s }
                  chain outgoing { type filter hook output priority 0; %s }
                }
                """.formatted(loss == Loss.OUTGOING ? "" : incoming, loss == Loss.INCOMING ? "" : outgoing));
    }

    private void heal() throws Exception {
        for (IbidProcess server : cluster.servers()) {
            nft(server, "add table ip partition\ndelete table ip partition\n");
        }
        report("healed");
        cluster.awaitHealthy();
        for (IbidProcess server : cluster.servers()) {
            cluster.await("an increment at " + server, () -> increments.write(server), Reply::isAcknowledged);
            cluster.await("a write of the register at " + server, () -> register.write(server), Reply::isAcknowledged);
        }
        report("all servers serve");
    }

    /** Changes the rules of a server's own namespace. */
    private void nft(IbidProcess server, String script) throws Exception {
        Command.of(entries.get(cluster.servers().indexOf(server)))
                .arguments(nft, "-f", "-")
                .reading(script)
                .output();
    }

    private static void report(String event) {
        System.out.println(Instant.now() + " " + event);
    }
}
