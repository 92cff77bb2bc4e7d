/** Tables. FastCSV splits and joins the cells; this package detects the dialect, and decides what the cells mean. */
@NullMarked
package io.ibid.transfer.csv;

import org.jspecify.annotations.NullMarked;
