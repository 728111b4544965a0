/** The API for services that use a group (client, outcomes, codecs), and for state machines. */
package io.ringfence.api;
