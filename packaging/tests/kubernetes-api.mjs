// The API server that packaging/tests/chart starts, for a process in a folder that has `token`.
import { readFileSync } from 'node:fs';

const API = 'https://127.0.0.1:6443/api/v1/namespaces/default';

export async function api(path, patch, method = patch ? 'PATCH' : 'GET') {
    const response = await fetch(API + path, {
        method,
        headers: { Authorization: `Bearer ${readFileSync('token', 'utf8').trim()}`, 'Content-Type': 'application/merge-patch+json' },
        body: patch && JSON.stringify(patch),
    });
    return response.json();
}
