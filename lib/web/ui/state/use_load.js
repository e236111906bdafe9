// Keeps the result of an asynchronous function up to date.

/**
 * @typedef {object} Inputs
 * @property {string} subject What is shown. A result is never shown for another subject.
 * @property {string} key The reader's choices. The previous result stays until the new one arrives.
 * @property {unknown} version Changes when the data does.
 * @property {unknown} attempt A failed load is repeated when this changes.
 */

/**
 * @template T
 * @typedef {object} Loaded
 * @property {T} [value] After a failure, the last value for the same key.
 * @property {Error} [error]
 * @property {boolean} isLoading True until a load for the current subject and key has ended.
 * @property {number} [startedMs] The start of the load in progress.
 */

/**
 * Calls `load` whenever the inputs change. Only one load of a subject runs at a time, and the next one uses the latest
 * inputs. So responses cannot overtake each other, and fast typing does not queue requests on the daemon.
 * @template T
 * @param {Inputs} inputs
 * @param {(previous: T | undefined) => Promise<T>} load Gets the value that a failure would leave on screen.
 * @returns {Loaded<T>}
 */
export function useLoad(inputs, load) {
  /** @typedef {{value?: T, error?: Error}} Outcome */
  const [last, setLast] = React.useState(/** @type {(Inputs & Outcome) | null} */ (null));
  const running = React.useRef(/** @type {{startedMs: number} | null} */ (null));
  const own = last?.subject === inputs.subject ? last : null;
  const isLoading = own?.key !== inputs.key;
  const isDue = isLoading || own.version !== inputs.version || (own.error && own.attempt !== inputs.attempt);

  React.useEffect(() => {
    running.current = null;
  }, [inputs.subject]);
  React.useEffect(() => {
    if (running.current || !isDue) return;
    const run = { startedMs: Date.now() };
    running.current = run;
    /** @param {Outcome} outcome */
    function finish(outcome) {
      if (running.current !== run) return;
      running.current = null;
      setLast({ ...inputs, ...outcome });
    }
    const previous = isLoading ? undefined : own.value;
    load(previous).then(
      (value) => finish({ value }),
      (error) => finish({ error, value: previous }),
    );
  });
  return {
    value: own?.value,
    error: isLoading ? undefined : own.error,
    isLoading,
    startedMs: running.current?.startedMs,
  };
}
