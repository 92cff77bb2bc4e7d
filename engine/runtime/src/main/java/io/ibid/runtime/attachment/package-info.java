/** Attachments as the SDKs see them. */
@NullMarked
package io.ibid.runtime.attachment;

import org.jspecify.annotations.NullMarked;
