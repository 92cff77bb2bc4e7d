package io.ibid.simulation;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.simulation.machine.App;
import io.ibid.simulation.machine.SimulatedLoginFile;
import io.ibid.simulation.machine.SimulatedLoginService;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** An app that logs its user in once, with sets that its device then follows. */
final class FollowingApp implements App {
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedLoginFile file = new SimulatedLoginFile(random);
    private final Lab lab;
    private final SimulatedPeer server;
    private final SimulatedPeer device;
    private final Membership membership;
    private final Grant login;
    private Grant shown;

    int credentials;

    /** So many further exchanges bring the values of the last credential, as if they had returned for a moment. */
    int repeatedCredentials;

    private FilledSets issued;

    FollowingApp(Lab lab, SimulatedPeer server, SimulatedPeer device, String user, Membership membership) {
        this.lab = lab;
        this.server = server;
        this.device = device;
        this.membership = membership;
        long nowMs = Lab.process(server).wallMs();
        this.login = new Grant(user, Permissions.NONE, Value.Struct.EMPTY, false, nowMs, nowMs + 86_400_000);
    }

    @Override
    public LoginHost loginHost(String peerKey, Timers timers, Offload offload) {
        return new SimulatedLoginService(timers, random, request -> issue()).host(peerKey, file, offload);
    }

    private SimulatedLoginService.IssuedLogin issue() {
        if (lab.network.isApart(device.address(), server.address())) {
            return null;
        }
        credentials++;
        try (Published now = Lab.process(server).database().published()) {
            FilledSets sets = repeatedCredentials > 0 ? issued : membership.at(now);
            repeatedCredentials = Math.max(0, repeatedCredentials - 1);
            issued = sets;
            return new SimulatedLoginService.IssuedLogin(
                    login.withPermissions(sets.permissions()),
                    /* hasSets= */ true,
                    sets.forLogin(Lab.process(server).wallMs()));
        }
    }

    @Override
    public void onStarted(Logins logins, Timers timers, Consumer<Grant> onChanged) {
        logins.whenChanged(() -> {
            ServerLogin present = logins.view().identifying();
            Grant before = shown;
            shown = present == null ? null : present.certified().grant();
            onChanged.accept(shown);
            if (shown != null && !shown.equals(before)) {
                lab.network.renewed(device.address());
            }
        });
        logins.use(SERVER, "team", () -> new Logins.Secret("team", login.userId()));
        logins.setDialled(List.of(SERVER.toString()));
    }

    @Override
    public void onDied() {
        shown = null;
    }

    @Override
    public boolean showsTokenTo(String address) {
        return address.equals(server.address());
    }
}
