/** What an application written for the original may count on, from outside: each class is named after what it shows. */
package io.ibid.acceptance;
