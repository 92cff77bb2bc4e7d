/** What custody and signed relaying cost the devices that need neither, beside another release. */
@NullMarked
package io.ibid.bench.custody;

import org.jspecify.annotations.NullMarked;
