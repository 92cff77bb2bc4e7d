package io.ibid.runtime.calls;

import io.ibid.runtime.attachment.AppAttachmentToken;
import io.ibid.runtime.attachment.AttachmentDriver;

/** The watch {@code attachments.pin}, which gives a client's handle its blob, also with a new leading tab. Loop only. */
record AttachmentPins(AttachmentDriver attachments, AttachmentHandles handles) {
    void register(Calls calls) {
        calls.register("attachments.pin", this::watch);
    }

    /** The handle replaces one that a fetch has filled, and is released with the watch. */
    private void watch(Call pin) {
        AppAttachmentToken token = AppAttachmentToken.require(pin.arguments().get("token"));
        boolean wasAdded = pin.flag("wasAdded");
        handles.release(pin); // the former pin ends in a later task, so the blob stays pinned
        AttachmentHandles.Handle handle = handles.reserve(pin);
        try {
            handle.fill(attachments.reclaim(token.id(), wasAdded));
        } catch (RuntimeException e) {
            handle.release();
            throw e;
        }
        pin.onCancel(handle::release);
    }
}
