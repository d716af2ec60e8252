// The media queries under which a page gets the layout of a phone.

/** Held upright. */
export const PHONE = "(max-width:760px)";
/** Held sideways. */
export const SHORT = "(max-height:500px)";
