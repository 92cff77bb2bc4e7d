/** The database that an import or export works on. Rows stream, so a result may be larger than memory. */
@NullMarked
package io.ibid.transfer.client;

import org.jspecify.annotations.NullMarked;
