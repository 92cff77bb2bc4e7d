/**
 * The call patterns of applications that were written for Ditto. All of them must compile, and those of the guides must
 * also run.
 */
package io.ibid.port;
