package io.ibid.android

import io.ibid.android.aware.AwareDriver
import io.ibid.android.aware.DialMessage
import io.ibid.testbed.radio.RadioContract
import io.ibid.testkit.Wait
import io.ibid.transports.DittoRadio.Problem.Kind
import org.assertj.core.api.Assertions.assertThat
import org.junit.Test
import org.robolectric.annotation.Config
import org.robolectric.shadows.ShadowNetwork

@Config(sdk = [NEWEST_API])
class WifiAwareTest : RadioFixture() {
    private val nearDriver = AwareDriver(near, patienceMs)
    private val farDriver = AwareDriver(far, patienceMs)
    private val dialler by lazy { Probe(nearDriver) }
    private val listener by lazy { Probe(farDriver) }

    @Test
    @Config(sdk = [26, NEWEST_API])
    fun the_contract_holds() = RadioContract(Wait.LIMIT).check(
        RadioContract.Device(nearDriver, near.aware::setPower),
        RadioContract.Device(farDriver, far.aware::setPower),
    )

    @Test
    fun the_messages_of_a_dial_keep_their_bytes() {
        val messages = (1..4).map { kind -> DialMessage.parse(byteArrayOf(kind.toByte(), 0, 0, 1, 2, -1, -2, 10, 0, 0, 1))!! }
        assertThat(messages.map { it.javaClass.simpleName }).containsExactly("Request", "Ready", "Listening", "Rejected")
        assertThat(messages.map { it.dial }).containsOnly(258)
        val listening = messages[2] as DialMessage.Listening
        assertThat(listening.port).isEqualTo(65_534)
        assertThat(listening.address).isEqualTo(byteArrayOf(10, 0, 0, 1))
    }

    @Test
    fun a_damaged_response_is_repeated_and_makes_no_second_data_path() {
        var sent = 0
        far.aware.interfere = { if (++sent == 2) it.copyOf(6) else it }
        dialler.connect(listener)
        assertThat(connectivity.requests).hasSize(2)
    }

    @Test
    fun the_diallers_of_a_listener_share_one_network_until_it_is_lost() {
        val streams = listOf(dialler, Probe(AwareDriver(air.addPhone(), patienceMs))).map { it.connect(listener) }
        val responder = connectivity.requests.filterValues { far.aware.sessions.containsKey(it.sessionId) }.keys.single()
        air.callBack { responder.onLost(ShadowNetwork.newInstance(1)) }
        assertThat(streams.map { it.input().read() }).containsOnly(-1)
        dialler.connect(listener)
    }

    @Test
    fun an_address_outside_the_data_path_is_not_dialled() {
        far.aware.interfere = { if (DialMessage.parse(it) is DialMessage.Listening) it.copyOf(7) + byteArrayOf(127, 0, 0, 2) else it }
        assertThat(failureOf(dialler.dial(listener))).contains("outside")
    }

    @Test
    fun a_device_that_ignores_a_dial_is_looked_for_anew() {
        near.aware.interfere = { null }
        val impatient = Probe(AwareDriver(near, timeoutMs = 20))
        val handle = impatient.find(listener)
        assertThat(failureOf(impatient.dial(listener))).contains("out of range")
        waitUntil { impatient.find(listener) != handle }
    }

    @Test
    fun a_refused_session_and_a_full_adapter_heal() {
        near.aware.refuses = true
        dialler.awaitProblem(Kind.UNAVAILABLE, "a Wi-Fi Aware session")
        near.aware.refuses = false
        connectivity.isFull = true
        assertThat(failureOf(dialler.dial(listener))).contains("no room")
        waitUntil { connectivity.requests.isEmpty() }
        connectivity.isFull = false
        dialler.connect(listener)
        dialler.awaitHealth()
    }

    @Test
    fun sessions_that_the_system_ends_start_again() {
        val handle = dialler.find(listener)
        listener.find(dialler)
        near.aware.sessions.values.toList().forEach { it.report { onSessionTerminated() } }
        waitUntil { dialler.find(listener) != handle }
        dialler.advertiseAnew()
        listener.find(dialler)
        dialler.connect(listener)
    }
}
