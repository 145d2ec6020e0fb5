# Runs the programs of programs.ts on ext4 with its default mount options. Reads and prints JSON.
#
# All metadata lies at the start of the image, so shrinking the loop device makes writes of data fail while the journal
# works. A copy of the image of an idle device is what a power loss would leave.
import contextlib, ctypes, fcntl, io, json, os, re, shutil, struct, subprocess, sys, tempfile, time

sys.path.insert(0, 'test/fixtures/disk')
import files

PAGE, IMAGE_BYTES = 4096, 16 << 20
LOOP_SET_STATUS64, LOOP_GET_STATUS64, LOOP_INFO_BYTES, SIZE_LIMIT_OFFSET = 0x4C04, 0x4C05, 232, 32
SYNC_FILE_RANGE_WRITE = 2


def run(*argv):
    return subprocess.check_output(argv, text=True, stderr=subprocess.PIPE)


@contextlib.contextmanager
def mounted(*source):
    """Enters a file system, and yields its device."""
    outer, folder = os.getcwd(), tempfile.mkdtemp()
    run('mount', *source, folder)
    try:
        os.chdir(folder)
        device = os.stat('.').st_dev
        yield os.path.basename(os.path.realpath(f'/sys/dev/block/{os.major(device)}:{os.minor(device)}'))
    finally:
        os.chdir(outer)
        run('umount', folder)
        os.rmdir(folder)


def wait_until_idle(device):
    time.sleep(0.005)
    while open(f'/sys/block/{device}/inflight').read().split() != ['0', '0']:
        time.sleep(0.005)


def limit_size(device, size):
    wait_until_idle(device)
    with open(f'/dev/{device}') as loop:
        info = bytearray(fcntl.ioctl(loop, LOOP_GET_STATUS64, bytes(LOOP_INFO_BYTES)))
        struct.pack_into('Q', info, SIZE_LIMIT_OFFSET, size)
        fcntl.ioctl(loop, LOOP_SET_STATUS64, info)


def fill(free_pages):
    spare, filler = files.opened('../spare'), files.opened('../filler')
    os.posix_fallocate(spare, 0, PAGE * (1 + int(free_pages)))
    with contextlib.suppress(OSError):
        while True:
            os.posix_fallocate(filler, os.fstat(filler).st_size, PAGE * max(1, os.statvfs('.').f_bavail // 2))
    os.ftruncate(spare, PAGE)
    os.fsync(spare)
    assert os.statvfs('.').f_bavail == int(free_pages)


def flush(path):
    if os.path.exists(path):
        files.LIBC.sync_file_range(files.opened(path), ctypes.c_long(0), ctypes.c_long(0), SYNC_FILE_RANGE_WRITE)


def commit():
    os.utime('..')
    os.fsync(files.opened('..', os.O_RDONLY))


def free():
    os.unlink('../filler')
    commit()


def perform(step, device, data_start):
    name, *args = step['call'].split()
    # The blocks of folders lie among the data, so a file cannot be found or created while the device is short.
    fails = 'failsFrom' in step and os.path.exists(args[0])
    if fails:
        limit_size(device, data_start + (IMAGE_BYTES - data_start) // PAGE * step['failsFrom'] // 100 * PAGE)
    with contextlib.redirect_stdout(io.StringIO()) as output:
        files.perform(name, *args)
    if fails:
        limit_size(device, IMAGE_BYTES)
    size = os.path.getsize(args[0]) if args and os.path.isfile(args[0]) else 0
    return {**step, 'result': output.getvalue().strip(), 'size': size}


def observe(program, data_start):
    image, copy = os.path.abspath('image'), os.path.abspath('copy')
    shutil.copy('empty', image)
    with mounted('-o', 'loop', image) as device:
        os.mkdir('files')
        os.chdir('files')
        steps = [perform(step, device, data_start) for step in program['steps']]
        wait_until_idle(device)
        shutil.copy(image, copy)
    with mounted('-o', 'loop', image if program['ending'] == 'reboot' else copy):
        return {**program, 'steps': steps, 'state': files.show('files')}


files.CALLS.update(fill=fill, free=free, flush=flush, commit=commit)
with mounted('-t', 'tmpfs', 'images'):
    layout = 'packed_meta_blocks=1,lazy_itable_init=0'
    run('mkfs.ext4', '-q', '-m', '0', '-b', str(PAGE), '-E', layout, 'empty', f'{IMAGE_BYTES >> 10}k')
    last_run = re.search(r'^ +Free blocks: .*?(\d+)-\d+$', run('dumpe2fs', 'empty'), re.M)
    print(json.dumps([observe(program, PAGE * int(last_run[1])) for program in json.load(sys.stdin)]))
