/* Reads the variable IBID_RUNTIME_OPTIONS, for the image and for HotSpot. */
#ifndef IBID_RUNTIME_OPTIONS_H
#define IBID_RUNTIME_OPTIONS_H

#include <jni.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { RUNTIME_OPTIONS_MAX = 32 };

/* Counts the options, whose array has that size, and appends those of the variable. Returns NULL or a message. */
static inline const char *complete_runtime_options(JavaVMInitArgs *arguments) {
    static char words[1024];
    while (arguments->options[arguments->nOptions].optionString != NULL) {
        arguments->nOptions++;
    }
    const char *variable = getenv("IBID_RUNTIME_OPTIONS");
    if ((size_t)snprintf(words, sizeof words, "%s", variable == NULL ? "" : variable) >= sizeof words) {
        return "IBID_RUNTIME_OPTIONS is longer than 1023 bytes.";
    }
    char *rest = NULL;
    for (char *word = strtok_r(words, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest)) {
        if (arguments->nOptions == RUNTIME_OPTIONS_MAX) {
            return "IBID_RUNTIME_OPTIONS has too many options.";
        }
        arguments->options[arguments->nOptions++].optionString = word;
    }
    return NULL;
}

#endif
