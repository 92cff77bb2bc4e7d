package io.ibid.runtime.calls;

import io.ibid.core.env.Offload;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.attachment.BlobUpload;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;

/**
 * The calls that add an attachment. A client opens a watch, sends the chunks as requests, and finishes. The watch then
 * pins the blob until it is cancelled. An engine that lacks the earlier chunks, such as that of a new leading tab,
 * replies with null, and the client starts over. Loop only.
 */
final class UploadCalls {
    private final AttachmentDriver attachments;
    private final Offload offload;
    private final Map<WatchKey, Receiving> receiving = new LinkedHashMap<>();

    UploadCalls(Engine engine) {
        this.attachments = engine.attachments();
        this.offload = engine.host().readers();
    }

    void register(Calls calls) {
        calls.register("attachments.upload", this::begin);
        calls.register("attachments.write", request -> continueUpload(request, Receiving::write));
        calls.register("attachments.finish", request -> continueUpload(request, Receiving::finish));
    }

    private void begin(Call watch) {
        Receiving upload = new Receiving(watch);
        receiving.put(WatchKey.of(watch), upload);
        watch.onCancel(upload::abandon);
    }

    private void continueUpload(Call request, BiConsumer<Receiving, Call> step) {
        Receiving found = receiving.get(WatchKey.inArgument(request, "upload"));
        if (found != null && found.length == request.integer("offset")) {
            step.accept(found, request);
        } else {
            request.reply(Value.NULL);
        }
    }

    /** One upload. Its steps run off the loop, in the order of their calls. */
    private final class Receiving {
        private final Call watch;
        private final BlobUpload upload = attachments.upload();

        /** The running step comes first. */
        private final Queue<Step> steps = new ArrayDeque<>();

        /** The length of the upload once all queued writes have succeeded. */
        private long length;

        /** @param request fails if the work does, or if an earlier step has failed */
        private record Step(Call request, Runnable work, Runnable then) {}

        Receiving(Call watch) {
            this.watch = watch;
        }

        void write(Call request) {
            byte[] bytes = request.bytes("bytes");
            length += bytes.length;
            enqueue(new Step(request, () -> upload.write(bytes, 0, bytes.length), () -> request.reply(Value.TRUE)));
        }

        void finish(Call request) {
            receiving.remove(WatchKey.of(watch));
            enqueue(new Step(request, upload::finish, () -> add(request)));
        }

        private void add(Call request) {
            attachments.add(
                    upload,
                    blob -> {
                        close();
                        watch.onCancel(blob::close);
                        request.reply(AttachmentToken.of(blob.id(), blob.length(), Value.Struct.EMPTY));
                    },
                    cause -> {
                        close();
                        request.fail(cause);
                    });
        }

        /** Discards the upload after its queued writes, unless it has finished or failed. */
        void abandon() {
            if (receiving.remove(WatchKey.of(watch), this)) {
                enqueue(new Step(watch, () -> {}, this::close));
            }
        }

        private void enqueue(Step step) {
            steps.add(step);
            if (steps.size() == 1) {
                runNext();
            }
        }

        private void runNext() {
            offload.run(steps.element().work(), failure -> {
                if (failure != null) {
                    receiving.remove(WatchKey.of(watch), this);
                    close();
                    steps.forEach(step -> step.request().fail(failure));
                    return;
                }
                Step ended = steps.remove();
                if (!steps.isEmpty()) {
                    runNext();
                }
                ended.then().run();
            });
        }

        private void close() {
            attachments.closeSoon(upload);
        }
    }
}
