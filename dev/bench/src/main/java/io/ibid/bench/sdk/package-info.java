/** The rows {@code sdk/*}, which measure the cost of an application's calls. */
@NullMarked
package io.ibid.bench.sdk;

import org.jspecify.annotations.NullMarked;
