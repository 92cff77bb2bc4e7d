package io.ibid.core.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.testkit.FuzzTarget;
import java.util.List;
import java.util.stream.Stream;

/** The frames of the channel of remote queries, and the rows in them. */
class RemoteFrameJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        Value.Struct row = Value.Struct.builder().put("n", Value.of(1)).build();
        ResponseRows.Writer rows = new ResponseRows.Writer();
        rows.add(row);
        rows.add(row);
        return Stream.of(
                        new RemoteMessage.Ask(300, new RemoteRequest("SELECT :n", false, row)),
                        new RemoteMessage.Cancel(7),
                        new RemoteMessage.Part(1, true, rows.finish(row)),
                        new RemoteMessage.Refuse(1, new RemoteResponse.Failed("a/b", "c")))
                .map(RemoteCodec::frame)
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        try {
            if (RemoteCodec.message(input) instanceof RemoteMessage.Part(var id, boolean isLast, byte[] body)) {
                ResponseRows rows = new ResponseRows(body, ParseBudget.unlimited());
                for (int count = 1; rows.next() != null; count++) {
                    assertThat(count).isLessThanOrEqualTo(body.length);
                }
            }
            return true;
        } catch (MalformedException rejected) {
            return false;
        }
    }
}
