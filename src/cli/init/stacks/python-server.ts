// The declared flags of a server name users, sockets and log files of a container, so only its application is kept.
import type { Words } from '../fact.ts';
import type { Folder } from '../folder.ts';
import { hasPackage, pythonProgram } from './python-environment.ts';
import { flagValue } from './stack.ts';

export const PYTHON_SERVER: RegExp =
  /(^|[ /])(gunicorn|uvicorn|hypercorn|daphne|granian|uwsgi|waitress-serve|runserver\w*|(fastapi|flask) (.* )?(run|dev))( |$)/;

/** The application of a server's command, such as `shop.main:app`, or `shop:create_app()` for a factory. */
export function targetOf(argv: Words): string | undefined {
  const target = argv.find((word) => /^(?!python:|unix:)[a-z_][\w.]*(:[a-z_]\w*(\(.*\))?|\.[aw]sgi)$/i.test(word));
  if (target === undefined) return undefined;
  if (argv.includes('--factory') || argv.includes('--call')) return `${target}()`;
  return target.includes(':') ? target : `${target}:application`;
}

export function moduleOf(file: string): string {
  return file.replace(/(\/__init__)?\.py$/, '').replaceAll('/', '.');
}

/** The folder from which a module can be imported. */
export function rootOf(app: Folder, target: string): string {
  const ending = new RegExp(`(^|/)${target.split(':')[0]!.replaceAll('.', '/')}(/__init__)?\\.py$`);
  const [file] = app.find(ending);
  if (file !== undefined) return file.replace(ending, '') || '.';
  return app.pathTo(app.root.find(ending)[0]?.replace(ending, '') ?? app.path);
}

/** Races need concurrent requests, and threads boot faster than processes. */
export function gunicornArgv(app: Folder, target: string, port: number, declared: Words = []): Words {
  const isGevent = flagValue(declared, '-k', '--worker-class') === 'gevent' && hasPackage(app, 'gevent');
  const concurrency = isGevent ? ['--worker-class', 'gevent'] : ['--threads', '4'];
  return [pythonProgram(app, 'gunicorn'), '--bind', `0.0.0.0:${port}`, '--workers', '1', ...concurrency, target];
}

export function uvicornArgv(app: Folder, target: string, port: number): Words {
  const application = target.endsWith('()') ? ['--factory', target.slice(0, -2)] : [target];
  return [pythonProgram(app, 'uvicorn'), '--host', '0.0.0.0', '--port', String(port), ...application];
}
