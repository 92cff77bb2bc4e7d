/** Ibid's runtime. It has no API, and is open so that Ibid's other modules can use it at run time. */
open module ibid.runtime {
    requires ibid.core;
    requires org.jspecify;
    requires org.slf4j;
}
