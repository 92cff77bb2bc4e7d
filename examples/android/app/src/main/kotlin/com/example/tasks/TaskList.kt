package com.example.tasks

import io.ibid.kotlin.Ditto
import io.ibid.kotlin.DittoPeer
import java.util.UUID
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.combine
import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable

@Serializable
data class Task(
    @SerialName("_id") val id: String,
    val title: String = "",
    val done: Boolean = false,
    val deleted: Boolean = false,
    val createdAt: Long = 0,
)

/** A change that will not reach the server by itself. [work] has the written values. */
@Serializable
data class RefusedChange(@SerialName("_id") val id: String, val reason: String, val work: String? = null)

/** The database's own explanation of why it does not sync. */
@Serializable
data class Finding(val message: String)

data class TasksState(
    val tasks: List<Task> = emptyList(),
    val unsyncedIds: Set<String> = emptySet(),
    val nearby: List<String> = emptyList(),
    val hasServer: Boolean = false,
    val refused: List<RefusedChange> = emptyList(),
    val findings: List<Finding> = emptyList(),
)

class TaskList(private val ditto: Ditto) {
    fun observe(): Flow<TasksState> = combine(
        ditto.store.observe("SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id") { it.decode<Task>() },
        ditto.sync.observeUndelivered(),
        ditto.presence.observe(),
        ditto.store.observe("SELECT _id, reason, serialize_json(fields) AS work FROM system:undelivered WHERE reason != 'waiting'") {
            it.decode<RefusedChange>()
        },
        ditto.store.observe("SELECT message FROM system:sync_diagnosis WHERE cause != 'connecting'") { it.decode<Finding>() },
    ) { tasks, undelivered, graph, refused, findings ->
        TasksState(
            tasks = tasks,
            unsyncedIds = undelivered.filter { it.collection == "tasks" }.map { it.documentId.string }.toSet(),
            nearby = graph.remotePeers.map { describe(it, graph.localPeer) }.sorted(),
            hasServer = graph.localPeer.isConnectedToDittoServer,
            refused = refused,
            findings = findings,
        )
    }

    private fun describe(peer: DittoPeer, local: DittoPeer): String {
        val direct = local.connections.filter { peer.peerKey in listOf(it.peer1, it.peer2) }
        val transports = direct.joinToString { it.connectionType.name }.ifEmpty { "through others" }
        return "${peer.deviceName} ($transports)"
    }

    suspend fun add(title: String) {
        val task = Task(id = UUID.randomUUID().toString(), title = title, createdAt = System.currentTimeMillis())
        ditto.store.execute("INSERT INTO tasks DOCUMENTS (:task)", mapOf("task" to task))
    }

    suspend fun setDone(id: String, done: Boolean) {
        ditto.store.execute("UPDATE tasks SET done = :done WHERE _id = :id", mapOf("done" to done, "id" to id))
    }

    /** Sets a flag, so that the task stays removed if another device ticks it off at the same time. */
    suspend fun remove(id: String) {
        ditto.store.execute("UPDATE tasks SET deleted = true WHERE _id = :id", mapOf("id" to id))
    }

    /** Gives the change up. The server's version of the task then comes back. */
    suspend fun discard(change: RefusedChange) {
        ditto.store.execute("DELETE FROM system:undelivered WHERE _id = :id", mapOf("id" to change.id))
    }
}
