package io.ibid.web.tabs;

import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.attachment.Token;
import io.ibid.runtime.calls.AttachmentHandles;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;

/** The watch {@code attachments.pin}, which gives a page's handle its blob with every leader. Loop only. */
public record AttachmentPins(AttachmentDriver attachments, AttachmentHandles handles) {
    public void register(Calls calls) {
        calls.register("attachments.pin", this::watch);
    }

    /** The handle replaces one that a fetch has filled, and is released with the watch. */
    private void watch(Call pin) {
        Token token = Token.require(pin.arguments().get("token"));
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
