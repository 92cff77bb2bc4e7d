package io.ibid.cluster.node;

import io.ibid.cluster.control.ControlLog;
import io.ibid.cluster.control.ControlRecord.Constant;
import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlRecord.Drop;
import io.ibid.cluster.control.ControlRecord.Halt;
import io.ibid.cluster.control.ControlRecord.OperatorKey;
import io.ibid.cluster.control.ControlRecord.Replace;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.objects.Agreement;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.server.auth.ApiKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster's databases, operator key and constants, and the changes to them. Thread-safe. */
final class Catalog implements Agreement {
    private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(15);

    private final Topics topics;
    private final ControlLog log;
    private final String controlTopicId;

    Catalog(Topics topics, ControlLog log) {
        this.topics = topics;
        this.log = log;
        this.controlTopicId = topics.id(topics.control());
    }

    /** Returns Kafka's id of the control topic, which differs even between two clusters with the same key. */
    String controlTopicId() {
        return controlTopicId;
    }

    ControlState state() {
        return log.state();
    }

    ControlState refresh() {
        return log.refresh(REFRESH_TIMEOUT);
    }

    /** Creates an empty database. Returns false if the id is in use. */
    boolean create(String id) {
        if (refresh().database(id) != null) {
            return false;
        }
        String topic = createTopic(id);
        boolean created = publish(new Create(id, topic, ReplicaFolder.newKeyFiles(id)));
        if (!created) {
            topics.delete(List.of(topic));
        }
        return created;
    }

    /** Creates a topic with safe settings, which no database uses yet. */
    String createTopic(String databaseId) {
        String topic = topics.createFor(databaseId);
        try {
            requireSafe(topic);
            return topic;
        } catch (IbidException e) {
            try {
                topics.delete(List.of(topic));
            } catch (IbidException leftBehind) {
                e.addSuppressed(leftBehind);
            }
            throw e;
        }
    }

    /**
     * Checks a topic as {@link #requireOriginal} and {@link Topics#requireSafe} do, and records its id the first time.
     */
    List<String> requireSafe(String topic) {
        String id = requireOriginal(topic);
        List<String> risks = topics.requireSafe(topic);
        propose(idName(topic), id);
        return risks;
    }

    /**
     * Returns Kafka's id of a topic.
     *
     * @throws DivergenceException if the topic is missing, or has another id than when the cluster first used it
     */
    String requireOriginal(String topic) {
        String id = topics.id(topic);
        String original = get(idName(topic));
        if (original != null && !original.equals(id)) {
            throw new DivergenceException("the Kafka topic " + topic + " was deleted and created again");
        }
        return id;
    }

    /**
     * Returns the name of the constant that records a topic's id. The name includes the control topic's id: when all
     * topics are copied to other brokers, the control topic gets a new id too, and the recorded ids no longer apply.
     */
    private String idName(String topic) {
        return "topic-id " + controlTopicId + " " + topic;
    }

    void halt(Create database, String server, ReplicaStatus diverged) {
        log.append(
                new Halt(database.topic(), server, diverged.offset(), String.valueOf(diverged.problem())),
                "halt the database " + database.id());
    }

    /** Continues a database in another topic. Returns false if the database was recovered or dropped meanwhile. */
    boolean replace(Create database, String topic) {
        return topic.equals(log.append(new Replace(database.topic(), topic), "recover the database " + database.id())
                .recoveries()
                .successors()
                .get(database.topic()));
    }

    /** Makes a database known to all servers. Returns false if the id is in use. */
    boolean publish(Create database) {
        ControlState state = log.append(database, "create the database " + database.id());
        return state.topics().contains(database.topic())
                || state.droppedTopics().contains(database.topic());
    }

    /** Drops a database. Each server then deletes its replica. */
    void drop(Create database) {
        log.append(new Drop(database.topic()), "drop the database " + database.id());
    }

    @Nullable
    ApiKey operatorKey() {
        OperatorKey current = state().operatorKey();
        return current == null ? null : ApiKey.ofHash(current.hash().bytes());
    }

    /** Sets the operator key unless there is one, and returns whether this is now the key. */
    boolean proposeOperatorKey(ApiKey key) {
        return has(state().operatorKey() == null ? appendOperatorKey(0, key) : state(), key);
    }

    void replaceOperatorKey(ApiKey key) {
        ControlState state = refresh();
        while (!has(state, key)) {
            long replaced = state.operatorKeyGeneration();
            state = appendOperatorKey(replaced, key);
            if (replaced > 0 && has(state, key)) {
                LOG.warn("The operator key of this server differs from the cluster's, and replaces it on all servers");
            }
        }
    }

    private ControlState appendOperatorKey(long replaced, ApiKey key) {
        return log.append(new OperatorKey(replaced + 1, new Value.Binary(key.hash())), "set the operator key");
    }

    private static boolean has(ControlState state, ApiKey key) {
        OperatorKey current = state.operatorKey();
        return current != null && current.hash().equals(new Value.Binary(key.hash()));
    }

    @Override
    public @Nullable String get(String name) {
        return state().constants().get(name);
    }

    @Override
    public String propose(String name, String value) {
        String known = get(name);
        if (known != null) {
            return known;
        }
        log.append(new Constant(name, value), "set " + name);
        return Objects.requireNonNull(get(name));
    }
}
