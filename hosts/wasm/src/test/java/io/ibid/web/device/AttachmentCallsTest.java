package io.ibid.web.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.web.TestEngine;
import io.ibid.web.disk.ModelFiles;
import io.ibid.web.engine.TestCalls;
import io.ibid.web.engine.TestCalls.Sent;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class AttachmentCallsTest {
    private static final Value.Struct OPTIONS = Value.Struct.EMPTY.with("databaseID", Value.of("shop"));
    private static final long GRACE_MS = 600_000;

    private final byte[] photo = new byte[400_000];
    private ModelFiles files = new ModelFiles();
    private TestEngine leader = new TestEngine(OPTIONS, files);

    AttachmentCallsTest() {
        new Random(1).nextBytes(photo);
    }

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void aHandleKeepsItsContentFromTheCollectorOfTheNextLeader() {
        Value.Struct token = add();
        killLeader();
        pin(token);

        leader.engine
                .database()
                .attachments()
                .discardUnreferenced(failure -> assertThat(failure).isNull());
        collectGarbage();

        assertThat(read().reply()).isEqualTo(new Value.Binary(photo));
        assertThat(fetch(2, token).events())
                .containsExactly(
                        Value.Struct.EMPTY.with("type", Value.of("Completed")).with("token", token));
    }

    @Test
    void aPinTakesOverTheHandleOfAFetchAndReleasesIt() {
        Value.Struct token = add();
        leader.page.disconnect(TestCalls.CLIENT);
        Sent fetch = fetch(1, token);
        assertThat(fetch.events()).hasSize(1);
        Sent pin = pin(token);
        fetch.cancel();
        collectGarbage();
        assertThat(read().reply()).isEqualTo(new Value.Binary(photo));

        pin.cancel();
        collectGarbage();
        assertThat(pin(token).error()).startsWith("store/attachment-not-found");
    }

    @Test
    void aClientThatHasGoneLeavesNoPin() {
        Value.Struct token = add();
        pin(token);
        fetch(2, token);

        leader.page.disconnect(TestCalls.CLIENT);
        collectGarbage();

        Sent late = pin(token);
        assertThat(late.error()).startsWith("store/attachment-not-found");
        assertThat(read().error()).startsWith("store/attachment-not-found");
    }

    @Test
    void aLeaderWithoutTheEarlierChunksStoresNoShortenedContent() {
        Sent upload = leader.page.send("attachments.upload", "{}");

        assertThat(write(upload, photo.length).reply()).isEqualTo(Value.NULL);
        assertThat(leader.page
                        .send("attachments.finish", at(upload, photo.length))
                        .reply())
                .isEqualTo(Value.NULL);
    }

    @Test
    void aFullQuotaFailsTheUploadAndHeals() {
        leader.host.settle();
        files.quotaBytes = 0;
        Sent upload = leader.page.send("attachments.upload", "{}");
        Value.Binary video = new Value.Binary(new byte[16 << 20]);

        assertThat(leader.page
                        .send("attachments.write", at(upload, 0).with("bytes", video))
                        .error())
                .contains("quota");
        upload.cancel();

        files.quotaBytes = Long.MAX_VALUE;
        pin(add());
        assertThat(read().reply()).isEqualTo(new Value.Binary(photo));
    }

    private Value.Struct add() {
        Sent upload = leader.page.send("attachments.upload", "{}");
        write(upload, 0).reply();
        return (Value.Struct)
                leader.page.send("attachments.finish", at(upload, photo.length)).reply();
    }

    private Sent write(Sent upload, long offset) {
        return leader.page.send("attachments.write", at(upload, offset).with("bytes", new Value.Binary(photo)));
    }

    private static Value.Struct at(Sent upload, long offset) {
        return Value.Struct.EMPTY.with("upload", Value.of(upload.id())).with("offset", Value.of(offset));
    }

    private Sent pin(Value.Struct token) {
        Sent pin = leader.page.send("attachments.pin", handle(1, token).with("wasAdded", Value.TRUE));
        leader.host.settle();
        return pin;
    }

    private Sent fetch(int handle, Value.Struct token) {
        return leader.page.send("attachments.fetch", handle(handle, token));
    }

    private static Value.Struct handle(int handle, Value.Struct token) {
        return Value.Struct.EMPTY.with("handle", Value.of(handle)).with("token", token);
    }

    private Sent read() {
        return leader.page.send("attachments.read", "{\"handle\": 1}");
    }

    private void killLeader() {
        files = files.afterPowerCut(new Random(2));
        leader = new TestEngine(OPTIONS, files);
    }

    private void collectGarbage() {
        for (int search = 0; search < 4; search++) {
            leader.host.advance(GRACE_MS);
        }
    }
}
