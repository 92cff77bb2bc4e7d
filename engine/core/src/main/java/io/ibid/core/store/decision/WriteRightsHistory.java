package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.Stream;

/**
 * The write permissions of all logins that a device has had. A document that none of them covers cannot have left the
 * device. If the history is unknown or has grown too long, it covers everything. Immutable.
 */
public final class WriteRightsHistory {

    private static final List<Value> EVERYTHING = List.of(writeRights(Permissions.ALL.toValue()));

    private final List<Permissions> logins;

    private WriteRightsHistory(List<Value> rights) {
        logins = rights.stream()
                .map(each -> Permissions.parse((Value.Struct) each))
                .toList();
    }

    public static WriteRightsHistory of(Image image) {
        return new WriteRightsHistory(includingPresent(image));
    }

    public boolean covers(DocumentKey key) {
        return logins.stream().anyMatch(login -> login.mayWrite(key.collection(), key.id()));
    }

    /** Adds the present login to the stored history, before another one replaces it. */
    static SidePut addPresent(Image image) {
        Value.Array rights = new Value.Array(includingPresent(image));
        return LoginTable.formerRights(
                StoreThreshold.FORMER_RIGHTS_BYTES.isExceededBy(Cbor.encode(rights).length)
                        ? new Value.Array(EVERYTHING)
                        : rights);
    }

    private static List<Value> includingPresent(Image image) {
        LoginTable.User present = LoginTable.present(image);
        List<Value> former = LoginTable.formerRights(image);
        return present == null || former == null
                ? EVERYTHING
                : Stream.concat(former.stream(), Stream.of(writeRights(present.permissions())))
                        .distinct()
                        .toList();
    }

    private static Value writeRights(Value.Struct permissions) {
        Value.Struct.Builder rights = Value.Struct.builder();
        Stream.of("write", "qlVersion")
                .filter(name -> !(permissions.get(name) instanceof Value.Missing))
                .forEach(name -> rights.put(name, permissions.get(name)));
        return rights.build();
    }
}
