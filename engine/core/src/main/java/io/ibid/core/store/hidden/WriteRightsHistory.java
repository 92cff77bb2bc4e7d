package io.ibid.core.store.hidden;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SetRows;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The write permissions of all logins that a device has had. A document that none of them covers cannot have left the
 * device. A set counts with every value that it has had for any user.
 * If the history is unknown or has grown too long, it covers everything. Immutable.
 */
public final class WriteRightsHistory {

    private static final List<Value> EVERYTHING = List.of(writeRights(Permissions.ALL.toValue()));

    /** The approximate size of a stored value's key and framing. */
    private static final int ROW_BYTES = 64;

    private final List<Permissions> logins;

    private WriteRightsHistory(List<Permissions> logins) {
        this.logins = logins;
    }

    public static WriteRightsHistory of(Image image) {
        LoginTable.User present = LoginTable.present(image);
        List<Value> former = LoginTable.formerRights(image);
        if (present == null || former == null || hasLostValues(image)) {
            return new WriteRightsHistory(List.of(Permissions.ALL));
        }
        Permissions own = LoginTable.permissionsOf(image, present);
        SetMembers everHeld = own.members().plus(SetTable.former(image).members());
        List<Permissions> logins = new ArrayList<>(List.of(own.withMembers(everHeld)));
        former.forEach(rights -> logins.add(Permissions.parse((Value.Struct) rights)));
        LoginTable.formerSetRules(image)
                .forEach(rules -> logins.add(
                        Permissions.parseWithSets((Value.Struct) rules).withMembers(everHeld)));
        return new WriteRightsHistory(logins);
    }

    public boolean covers(DocumentKey key) {
        return logins.stream().anyMatch(login -> login.mayWrite(key.collection(), key.id()));
    }

    /** Adds the present login's rules to the stored history, before another login replaces them. */
    public static SidePut addPresent(Image image) {
        LoginTable.User present = LoginTable.present(image);
        List<Value> former = LoginTable.formerRights(image);
        if (present == null || former == null) {
            return coverEverything();
        }
        boolean hasSets = present.setRules() != null;
        List<Value> earlier = hasSets ? LoginTable.formerSetRules(image) : former;
        Value newest = writeRights(present.rules());
        Value.Array rights =
                new Value.Array(Stream.concat(earlier.stream().filter(each -> !each.equals(newest)), Stream.of(newest))
                        .toList());
        if (StoreThreshold.FORMER_RIGHTS_BYTES.isExceededBy(Cbor.encode(rights).length)) {
            return coverEverything();
        }
        return hasSets ? LoginTable.formerSetRules(rights) : LoginTable.formerRights(rights);
    }

    /** Adds values that leave the present sets. In one change, these writes must follow that of {@link #addPresent}. */
    public static List<SidePut> addValues(Image image, SetMembers lost) {
        SetRows rows = SetTable.former(image);
        List<Value> former = LoginTable.formerRights(image);
        if (former == null || former.containsAll(EVERYTHING)) {
            return rows.changeTo(image, SetMembers.EMPTY);
        }
        SetMembers all = rows.members().plus(lost);
        return hasLostValues(image)
                        || StoreThreshold.FORMER_SET_BYTES.isExceededBy(all.bytes() + ROW_BYTES * all.size())
                ? List.of(coverEverything())
                : rows.changeTo(image, all);
    }

    private static boolean hasLostValues(Image image) {
        return !SetTable.former(image).isIntact() || SetTable.isDamaged(image);
    }

    private static SidePut coverEverything() {
        return LoginTable.formerRights(new Value.Array(EVERYTHING));
    }

    private static Value writeRights(Value.Struct permissions) {
        Value.Struct.Builder rights = Value.Struct.builder();
        Stream.of("write", "qlVersion")
                .filter(name -> !(permissions.get(name) instanceof Value.Missing))
                .forEach(name -> rights.put(name, permissions.get(name)));
        return rights.build();
    }
}
