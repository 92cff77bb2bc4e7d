package io.ibid.web.calls;

import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.store.LocalState;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.device.AppMetadata;

/**
 * The calls that control the application's part of this device's report to servers. The metadata is kept in the local
 * state.
 */
final class SmallPeerInfoCalls {
    private static final String NAMESPACE = "small_peer_info";
    private static final String METADATA = "metadata";

    private final Database database;
    private final Mirror state = new Mirror(this::state);
    private boolean isEnabled = true;

    SmallPeerInfoCalls(Database database) {
        this.database = database;
    }

    void register(Calls calls) {
        calls.register("smallPeerInfo.observe", state::observe);
        calls.register("smallPeerInfo.enabled", watch -> {
            isEnabled = watch.flag("value");
            apply();
        });
        calls.register("smallPeerInfo.setMetadata", this::setMetadata);
        apply();
    }

    private void setMetadata(Call request) {
        LocalState.Update update = new LocalState.Update()
                .put(NAMESPACE, METADATA, Value.of(MetadataArgument.of(request, AppMetadata.SMALL_PEER_INFO)));
        database.localState().update(update, failure -> {
            if (failure == null) {
                apply();
                request.reply(Value.NULL);
            } else {
                request.fail(failure);
            }
        });
    }

    private void apply() {
        database.smallPeerInfo().configure(isEnabled, metadata());
        state.refresh();
    }

    private String metadata() {
        return database.localState().get(NAMESPACE, METADATA) instanceof Value.Text(String json)
                ? json
                : PeerDescription.NO_METADATA;
    }

    private Value state() {
        return Value.Struct.EMPTY.with("isEnabled", Value.of(isEnabled)).with("metadata", Value.of(metadata()));
    }
}
