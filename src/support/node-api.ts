// What simulated code may use of Node. Whatever this table lacks is refused, so a new release of Node cannot give a run
// access to the real clock, disk or network. A test compares the table with the Node that runs it.

/** The members of one object, as names separated by white space. */
interface Members {
  /** They do no I/O, and read no clock or source of randomness. */
  readonly pure?: string;
  /** The platform of `node()` replaces them, or what lies beneath them. Models may not use them. */
  readonly simulated?: string;
  /** Using one fails the run. */
  readonly refused?: string;
}

/** The callback form and the blocking form of each function. */
function withSync(names: string): string {
  return names.replaceAll(/\w+/g, '$& $&Sync');
}

const WEB_STREAMS = `ReadableStream ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableByteStreamController ReadableStreamDefaultController TransformStream TransformStreamDefaultController
  WritableStream WritableStreamDefaultWriter WritableStreamDefaultController ByteLengthQueuingStrategy
  CountQueuingStrategy TextEncoderStream TextDecoderStream CompressionStream DecompressionStream`;
const TIMERS = 'setTimeout clearTimeout setImmediate clearImmediate setInterval clearInterval';
const PERFORMANCE_CLASSES = `Performance PerformanceEntry PerformanceMeasure PerformanceObserverEntryList
  PerformanceResourceTiming`;

/** The global object, and the globals that have members of several kinds. */
export const GLOBAL_API: Readonly<Record<string, Members>> = {
  globalThis: {
    pure: `globalThis global undefined NaN Infinity Object Function Array Number Boolean String Symbol BigInt Promise
      RegExp Map Set WeakMap WeakSet Iterator Proxy Reflect JSON DisposableStack AsyncDisposableStack
      Error AggregateError EvalError RangeError ReferenceError SuppressedError SyntaxError TypeError URIError
      ArrayBuffer SharedArrayBuffer DataView Int8Array Int16Array Int32Array Uint8Array Uint8ClampedArray Uint16Array
      Uint32Array BigInt64Array BigUint64Array Float16Array Float32Array Float64Array
      parseFloat parseInt isFinite isNaN decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape eval
      gc atob btoa structuredClone Buffer Blob TextEncoder TextDecoder URLSearchParams URLPattern DOMException
      QuotaExceededError AbortController Event EventTarget CustomEvent MessageEvent CloseEvent ErrorEvent
      Headers Request Response FormData Crypto CryptoKey SubtleCrypto Navigator Storage
      ${WEB_STREAMS} ${PERFORMANCE_CLASSES} Math Atomics Temporal WebAssembly AbortSignal URL`,
    simulated: `${TIMERS} queueMicrotask Date Intl performance PerformanceObserver crypto fetch WebSocket EventSource
      File WeakRef FinalizationRegistry console process navigator localStorage sessionStorage`,
    refused: 'BroadcastChannel MessageChannel MessagePort PerformanceMark',
  },
  Math: {
    pure: `abs acos acosh asin asinh atan atan2 atanh cbrt ceil clz32 cos cosh exp expm1 f16round floor fround hypot
      imul log log10 log1p log2 max min pow round sign sin sinh sqrt tan tanh trunc`,
    simulated: 'random',
  },
  Atomics: {
    pure: 'add and compareExchange exchange isLockFree load notify or pause store sub xor',
    refused: 'wait waitAsync',
  },
  Temporal: {
    pure: 'Duration Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth ZonedDateTime',
    simulated: 'Now',
  },
  'Temporal.Now': { simulated: 'instant timeZoneId zonedDateTimeISO plainDateTimeISO plainDateISO plainTimeISO' },
  Intl: {
    pure: 'getCanonicalLocales supportedValuesOf Locale',
    simulated: `Collator DateTimeFormat DisplayNames DurationFormat ListFormat NumberFormat PluralRules
      RelativeTimeFormat Segmenter`,
  },
  WebAssembly: {
    pure: `validate Module Instance Table Memory Global Tag JSTag Exception CompileError LinkError RuntimeError
      Suspending SuspendError promising`,
    simulated: 'compile instantiate',
    refused: 'compileStreaming instantiateStreaming',
  },
  AbortSignal: { pure: 'abort any', simulated: 'timeout' },
  URL: { pure: 'parse canParse revokeObjectURL', refused: 'createObjectURL' },
  navigator: { pure: 'userAgent platform', simulated: 'hardwareConcurrency language languages locks' },
  performance: {
    simulated: `now timeOrigin mark measure timerify eventLoopUtilization getEntries getEntriesByName getEntriesByType
      clearMarks clearMeasures clearResourceTimings markResourceTiming setResourceTimingBufferSize`,
    refused: 'nodeTiming toJSON onresourcetimingbufferfull',
  },
  crypto: { simulated: 'getRandomValues randomUUID subtle' },
  'crypto.subtle': {
    simulated: 'digest sign verify deriveBits importKey exportKey',
    refused: `encrypt decrypt generateKey deriveKey wrapKey unwrapKey getPublicKey encapsulateBits encapsulateKey
      decapsulateBits decapsulateKey`,
  },
};

const ASSERT: Members = {
  pure: `Assert AssertionError ok fail equal notEqual deepEqual notDeepEqual deepStrictEqual notDeepStrictEqual
    strictEqual notStrictEqual partialDeepStrictEqual match doesNotMatch throws rejects doesNotThrow doesNotReject
    ifError strict`,
};
const DNS: Members = {
  pure: 'getDefaultResultOrder',
  simulated: 'lookup resolve4 resolve6 Resolver getServers setServers setDefaultResultOrder',
  refused: `lookupService reverse resolve resolveAny resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr
    resolveSoa resolveSrv resolveTlsa resolveTxt`,
};
const FILES_BY_PATH = `access appendFile chmod chown copyFile cp lchown link lstat lutimes mkdir mkdtemp open opendir
  readdir readFile readlink realpath rename rm rmdir stat statfs symlink truncate unlink utimes writeFile`;
const FILES_BY_DESCRIPTOR = 'close fchmod fchown fdatasync fstat fsync ftruncate futimes read readv write writev';
const INSPECTOR: Members = {
  simulated: 'url',
  refused: 'open close waitForDebugger console Session Network NetworkResources DOMStorage',
};
const PATH: Members = {
  pure: `normalize isAbsolute join toNamespacedPath dirname basename extname format parse matchesGlob sep delimiter
    win32 posix _makeLong`,
  simulated: 'resolve relative',
};
const UTIL: Members = {
  pure: `aborted callbackify convertProcessSignalToExitCode debug debuglog deprecate diff format formatWithOptions
    getCallSites getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect isArray isDeepStrictEqual
    isPartialDeepStrictEqual markPromiseAsHandled MIMEParams MIMEType parseEnv promisify stripVTControlCharacters
    styleText TextDecoder TextEncoder toUSVString transferableAbortController transferableAbortSignal types
    _errnoException _exceptionWithHostPort _extend`,
  simulated: 'parseArgs',
  refused: 'debounce throttle setTraceSigInt',
};

/** The built-in modules, by their names without `node:`. */
export const MODULE_API: Readonly<Record<string, Members>> = {
  _http_agent: { pure: 'hasPendingRead', simulated: 'Agent globalAgent' },
  _http_client: { simulated: 'ClientRequest' },
  _http_common: {
    pure: `_checkInvalidHeaderChar _checkIsHttpToken calculateLenientFlags chunkExpression continueExpression freeParser
      HTTPParser isLenient kIncomingMessage kSkipPendingData methods parsers prepareError`,
  },
  _http_incoming: {
    pure: 'IncomingMessage asciiEqualIgnoreCase getRawHeader kDetachAbortSignal kHeadersCount readStart readStop',
  },
  _http_outgoing: {
    pure: `isValidHeaderName isValidHeaderValue kHighWaterMark kUniqueHeaders parseUniqueHeadersOption
      validateHeaderName validateHeaderValue`,
    simulated: 'OutgoingMessage',
  },
  _http_server: {
    pure: 'STATUS_CODES httpServerPreClose kConnectionsCheckingInterval kServerResponse storeHTTPOptions',
    simulated: 'Server ServerResponse _connectionListener setupConnectionsTracking',
  },
  _tls_common: { pure: 'SecureContext createSecureContext translatePeerCertificate' },
  _tls_wrap: { refused: 'TLSSocket Server createServer connect' },
  assert: ASSERT,
  'assert/strict': ASSERT,
  async_hooks: {
    pure: 'AsyncLocalStorage AsyncResource asyncWrapProviders executionAsyncId executionAsyncResource triggerAsyncId',
    simulated: 'createHook',
  },
  buffer: {
    pure: `Blob Buffer INSPECT_MAX_BYTES atob btoa constants isAscii isLatin1 isUtf8 kMaxLength kStringMaxLength
      resolveObjectURL transcode`,
    simulated: 'File',
  },
  child_process: { refused: `${withSync('exec execFile spawn')} fork ChildProcess _forkChild` },
  cluster: {
    pure: 'isMaster isPrimary isWorker schedulingPolicy settings workers',
    refused: 'fork disconnect setupMaster setupPrimary Worker',
  },
  console: {
    pure: 'Console',
    simulated: `assert clear count countReset createTask debug dir dirxml error group groupCollapsed groupEnd info log
      profile profileEnd table time timeEnd timeLog timeStamp trace warn
      _ignoreErrors _stderr _stderrErrorHandler _stdout _stdoutErrorHandler _times`,
    refused: 'context',
  },
  constants: { pure: 'defaultCipherList defaultCoreCipherList' },
  crypto: {
    pure: `Certificate Cipheriv Decipheriv Hash Hmac KeyObject Verify X509Certificate constants createCipheriv
      createDecipheriv createHash createHmac createMac createPrivateKey createPublicKey createSecretKey createVerify
      fips getCipherInfo getCiphers getCurves getFips getHashes getMacs hash parsePKCS12 privateDecrypt privateEncrypt
      publicDecrypt secureHeapUsed timingSafeEqual`,
    simulated: `${withSync('argon2 checkPrime hkdf pbkdf2 randomFill scrypt')} getRandomValues prng pseudoRandomBytes
      randomBytes randomInt randomUUID randomUUIDv7 rng sign verify Sign createSign publicEncrypt encapsulate
      decapsulate diffieHellman DiffieHellman DiffieHellmanGroup ECDH createDiffieHellman createDiffieHellmanGroup
      createECDH getDiffieHellman subtle webcrypto`,
    refused: `${withSync('generateKey generateKeyPair generatePrime')} setEngine setFips`,
  },
  dgram: { simulated: 'createSocket Socket' },
  diagnostics_channel: {
    simulated: 'BoundedChannel Channel boundedChannel channel hasSubscribers subscribe tracingChannel unsubscribe',
  },
  dns: { ...DNS, simulated: `${DNS.simulated} promises` },
  'dns/promises': DNS,
  domain: { pure: 'active _stack', refused: 'create createDomain Domain' },
  events: {
    pure: `EventEmitter EventEmitterAsyncResource addAbortListener captureRejections captureRejectionSymbol
      defaultMaxListeners errorMonitor getEventListeners getMaxListeners init kMaxEventTargetListeners
      kMaxEventTargetListenersWarned listenerCount on once setMaxListeners usingDomains`,
  },
  ffi: {
    pure: 'suffix types',
    refused: `DynamicLibrary dlopen dlclose dlsym exportArrayBuffer exportArrayBufferView exportBuffer exportString
      getCurrentEventLoop getRawPointer toArrayBuffer toBuffer toString
      ${'Int8 Int16 Int32 Int64 Uint8 Uint16 Uint32 Uint64 Float32 Float64'.replaceAll(/\w+/g, 'get$& set$&')}`,
  },
  fs: {
    pure: 'Dirent Stats constants _toUnixTimestamp',
    simulated: `${withSync(`${FILES_BY_PATH} ${FILES_BY_DESCRIPTOR} exists lchmod`)} Dir ReadStream WriteStream
      FileReadStream FileWriteStream createReadStream createWriteStream promises`,
    refused: `${withSync('glob mkstemp openAsBlob')} mkdtempDisposableSync watch watchFile unwatchFile Utf8Stream`,
  },
  'fs/promises': {
    pure: 'constants',
    simulated: FILES_BY_PATH,
    refused: 'glob lchmod mkdtempDisposable mkstemp watch',
  },
  http: {
    pure: `METHODS STATUS_CODES IncomingMessage CloseEvent MessageEvent isValidHeaderName isValidHeaderValue
      maxHeaderSize setMaxIdleHTTPParsers validateHeaderName validateHeaderValue websocketMask websocketUnmask`,
    simulated: `Agent ClientRequest OutgoingMessage Server ServerResponse WebSocket createServer get globalAgent request
      _connectionListener`,
    refused: 'setGlobalProxyFromEnv',
  },
  http2: {
    pure: `Http2ServerRequest Http2ServerResponse constants getDefaultSettings getPackedSettings getUnpackedSettings
      sensitiveHeaders`,
    refused: 'connect createServer createSecureServer performServerHandshake',
  },
  https: { simulated: 'Agent Server createServer get globalAgent request' },
  inspector: INSPECTOR,
  'inspector/promises': INSPECTOR,
  module: {
    pure: `SourceMap builtinModules constants findPackageJSON findSourceMap getSourceMapsSupport globalPaths isBuiltin
      stripTypeScriptTypes wrap wrapper _findPath _initPaths _pathCache _readPackage _resolveLookupPaths _stat`,
    simulated: `Module createRequire enableCompileCache flushCompileCache getCompileCacheDir setSourceMapsSupport
      syncBuiltinESMExports _cache _extensions _load _nodeModulePaths _resolveFilename`,
    refused: 'register registerHooks runMain _preloadModules',
  },
  net: {
    pure: `BlockList SocketAddress getDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout isIP isIPv4
      isIPv6 setDefaultAutoSelectFamily setDefaultAutoSelectFamilyAttemptTimeout _normalizeArgs`,
    simulated: 'Server Socket Stream connect createConnection createServer',
    refused: 'BoundSocket _TransferredBoundSocket _createServerHandle',
  },
  os: {
    pure: 'arch constants devNull endianness machine platform release type version',
    simulated: `availableParallelism cpus freemem getPriority homedir hostname loadavg networkInterfaces tmpdir totalmem
      uptime userInfo`,
    refused: 'setPriority',
  },
  path: PATH,
  'path/posix': PATH,
  'path/win32': PATH,
  perf_hooks: {
    pure: `${PERFORMANCE_CLASSES} constants createHistogram importHistogram`,
    simulated: 'PerformanceObserver eventLoopUtilization monitorEventLoopDelay performance timerify',
    refused: 'PerformanceMark createSlidingWindowHistogram',
  },
  process: {
    pure: `allowedNodeEnvironmentFlags arch argv0 config debugPort domain execPath hasUncaughtExceptionCaptureCallback
      moduleLoadList noDeprecation noProcessWarnings platform ref release sourceMapsEnabled throwDeprecation
      traceDeprecation traceProcessWarnings unref version versions _eval _exiting _preload_modules`,
    simulated: `abort argv availableMemory channel chdir connected constrainedMemory cpuUsage cwd disconnect emitWarning
      env execArgv exit exitCode features getActiveResourcesInfo getBuiltinModule getegid geteuid getgid getgroups
      getuid hrtime initgroups kill loadEnvFile mainModule memoryUsage nextTick openStdin pid ppid reallyExit report
      resourceUsage send setegid seteuid setgid setgroups setSourceMapsEnabled setuid stderr stdin stdout threadCpuUsage
      title umask uptime _getActiveHandles _getActiveRequests _rawDebug`,
    refused: `addUncaughtExceptionCaptureCallback setUncaughtExceptionCaptureCallback binding dlopen execve finalization
      _debugEnd _debugProcess _fatalException _kill _linkedBinding _startProfilerIdleNotifier _stopProfilerIdleNotifier
      _tickCallback`,
  },
  punycode: { pure: 'decode encode toASCII toUnicode ucs2 version' },
  querystring: { pure: 'decode encode escape parse stringify unescape unescapeBuffer' },
  readline: {
    pure: 'Interface clearLine clearScreenDown createInterface cursorTo emitKeypressEvents moveCursor promises',
  },
  'readline/promises': { pure: 'Interface Readline createInterface' },
  repl: {
    pure: 'REPL_MODE_SLOPPY REPL_MODE_STRICT Recoverable builtinModules isValidSyntax writer _builtinLibs',
    refused: 'start REPLServer',
  },
  sea: { pure: 'getAsset getAssetAsBlob getAssetKeys getRawAsset isSea' },
  sqlite: { pure: 'constants', refused: `${withSync('Database Statement')} Session backup` },
  stream: {
    pure: `Duplex PassThrough Readable Stream Transform Writable addAbortSignal compose destroy duplexPair finished
      getDefaultHighWaterMark isDestroyed isDisturbed isErrored isReadable isWritable pipeline promises
      setDefaultHighWaterMark _isArrayBufferView _isUint8Array _uint8ArrayToBuffer`,
  },
  'stream/consumers': { pure: 'arrayBuffer blob buffer bytes json text' },
  'stream/promises': { pure: 'finished pipeline' },
  'stream/web': { pure: `${WEB_STREAMS} ReadableStreamTee` },
  string_decoder: { pure: 'StringDecoder' },
  sys: UTIL,
  test: {
    refused: `after afterEach assert before beforeEach describe expectFailure getTestContext it mock only run skip
      snapshot suite test todo`,
  },
  'test/reporters': { refused: 'dot junit lcov spec tap' },
  timers: { simulated: `${TIMERS} promises` },
  'timers/promises': { simulated: 'scheduler setImmediate setInterval setTimeout' },
  tls: {
    pure: `SecureContext checkServerIdentity convertALPNProtocols createSecureContext getCACertificates
      getCertificateCompressionAlgorithms getCiphers rootCertificates setDefaultCACertificates`,
    simulated: 'Server connect createServer',
    refused: 'TLSSocket',
  },
  trace_events: { refused: 'createTracing getEnabledCategories' },
  tty: { simulated: 'isatty', refused: 'ReadStream WriteStream' },
  url: {
    pure: `URL URLPattern URLSearchParams Url domainToASCII domainToUnicode fileURLToPath fileURLToPathBuffer format
      parse resolve resolveObject urlToHttpOptions`,
    simulated: 'pathToFileURL',
  },
  util: UTIL,
  'util/types': {
    pure: `isAnyArrayBuffer isArgumentsObject isArrayBuffer isArrayBufferView isAsyncFunction isBigInt64Array
      isBigIntObject isBigUint64Array isBooleanObject isBoxedPrimitive isCryptoKey isDataView isDate isExternal
      isFloat16Array isFloat32Array isFloat64Array isGeneratorFunction isGeneratorObject isInt8Array isInt16Array
      isInt32Array isKeyObject isMap isMapIterator isModuleNamespaceObject isNativeError isNumberObject isPromise
      isProxy isRegExp isSet isSetIterator isSharedArrayBuffer isStringObject isSymbolObject isTypedArray isUint8Array
      isUint8ClampedArray isUint16Array isUint32Array isWeakMap isWeakSet`,
  },
  v8: {
    pure: `DefaultDeserializer DefaultSerializer Deserializer Serializer cachedDataVersionTag deserialize
      isStringOneByteRepresentation serialize startupSnapshot`,
    simulated: 'getHeapCodeStatistics getHeapSpaceStatistics getHeapStatistics',
    refused: `GCProfiler getCppHeapStatistics getHeapSnapshot promiseHooks queryObjects setFlagsFromString
      setHeapProfileNearHeapLimit setHeapSnapshotNearHeapLimit startCpuProfile startHeapProfile stopCoverage
      takeCoverage writeHeapSnapshot`,
  },
  vm: {
    pure: 'compileFunction constants isContext runInContext runInThisContext',
    simulated: 'Script createContext createScript runInNewContext',
    refused: 'measureMemory',
  },
  wasi: { refused: 'WASI' },
  worker_threads: {
    pure: 'SHARE_ENV isInternalThread isMarkedAsUntransferable markAsUncloneable markAsUntransferable',
    simulated: `getEnvironmentData isMainThread locks parentPort resourceLimits setEnvironmentData threadId threadName
      workerData`,
    refused: `BroadcastChannel MessageChannel MessagePort Worker moveMessagePortToContext postMessageToThread
      receiveMessageOnPort`,
  },
  zlib: {
    pure: `codes constants crc32 crc32c brotliCompressSync brotliDecompressSync deflateSync deflateRawSync gunzipSync
      gzipSync inflateSync inflateRawSync unzipSync zstdCompressSync zstdDecompressSync`,
    simulated: `BrotliCompress BrotliDecompress Deflate DeflateRaw Gunzip Gzip Inflate InflateRaw Unzip ZstdCompress
      ZstdDecompress brotliCompress brotliDecompress deflate deflateRaw gunzip gzip inflate inflateRaw unzip
      zstdCompress zstdDecompress createBrotliCompress createBrotliDecompress createDeflate createDeflateRaw
      createGunzip createGzip createInflate createInflateRaw createUnzip createZstdCompress createZstdDecompress`,
    refused: `ZipBuffer ZipEntry ZipFile createZipArchive createZipArchiveSync getMaxZipContentSize setMaxZipContentSize
      zipFiles`,
  },
};

/** The names that the table has for these kinds of members of an object. */
export function listedNames(members: Members | undefined, ...kinds: readonly (keyof Members)[]): ReadonlySet<string> {
  return new Set(kinds.flatMap((kind) => members?.[kind]?.match(/\S+/g) ?? []));
}

/** Looks up a name of `GLOBAL_API`. */
export function globalNamed(path: string): object | undefined {
  return path.split('.').reduce<object | undefined>((owner, key) => owner && Reflect.get(owner, key), globalThis);
}

/** Numbers and strings such as `Z_FINISH` cannot do anything and vary with the system, so they need no entry. */
function isConstant(owner: object, name: string): boolean {
  if (!/^[A-Z][A-Z\d_]|^Z_|^E$/.test(name)) return false;
  const value: unknown = Object.getOwnPropertyDescriptor(owner, name)?.value;
  return typeof value === 'number' || typeof value === 'string';
}

/** The members of one of Node's objects that need an entry. */
export function apiNamesOf(owner: object): readonly string[] {
  const own = Object.getOwnPropertyNames(owner);
  // The objects of the web platform, such as `navigator`, keep their members on their prototype.
  const names = own.length > 0 ? own : Object.getOwnPropertyNames(Object.getPrototypeOf(owner) ?? {});
  const isPartOfLanguage = (name: string): boolean =>
    name === 'constructor' || (typeof owner === 'function' && ['length', 'name', 'prototype'].includes(name));
  // `process` and `cluster` are event emitters. Their methods may be wrapped, and so become their own.
  const isOfEmitter = (name: string): boolean => '_events' in owner && name in Object.getPrototypeOf(owner);
  return names.filter((name) => !isPartOfLanguage(name) && !isOfEmitter(name) && !isConstant(owner, name));
}
