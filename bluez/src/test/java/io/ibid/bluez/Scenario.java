package io.ibid.bluez;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testbed.radio.RadioContract;
import io.ibid.testkit.Wait;

/** What runs in the {@link Guest}, in this order. */
enum Scenario {
    CONTRACT_OVER_L2CAP,
    CONTRACT_OVER_GATT,
    TWO_DATABASES_ON_ONE_ADAPTER,
    CHAIN_OVER_L2CAP,
    CHAIN_OVER_GATT,
    PROBLEMS_HEAL;

    void run(Guest guest) throws Exception {
        boolean hasChannels = this != CONTRACT_OVER_GATT && this != CHAIN_OVER_GATT;
        guest.air.allowChannels(hasChannels);
        switch (this) {
            case CONTRACT_OVER_L2CAP, CONTRACT_OVER_GATT ->
                new RadioContract(Wait.LIMIT).check(device(guest, 0), device(guest, 1));
            case TWO_DATABASES_ON_ONE_ADAPTER -> eachDialReachesTheDatabaseThatItHeard(guest);
            case CHAIN_OVER_L2CAP, CHAIN_OVER_GATT -> Chain.check(guest);
            case PROBLEMS_HEAL -> Healing.check(guest);
        }
        assertThat(guest.air.channelBytes() > 0)
                .as("L2CAP channels have carried bytes")
                .isEqualTo(hasChannels);
    }

    private static RadioContract.Device device(Guest guest, int adapter) {
        return new RadioContract.Device(Guest.driver(adapter), isOn -> guest.setPowered(adapter, isOn));
    }

    private static void eachDialReachesTheDatabaseThatItHeard(Guest guest) throws Exception {
        try (Probe dialler = new Probe(Guest.driver(0));
                Probe first = new Probe(Guest.driver(1)).advertising();
                Probe second = new Probe(Guest.driver(1)).advertising()) {
            dialler.reach(first);
            dialler.reach(second);
            assertThat(guest.air.broadcastOf(1))
                    .as("a random address, service data, flags, and an empty scan response")
                    .matches("01.{12}1f(0201..)?1b21.{52}(0201..)?00");
        }
    }
}
