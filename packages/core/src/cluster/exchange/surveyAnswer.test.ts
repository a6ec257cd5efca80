import { expect, it } from 'vitest';
import { TestCluster } from '../reducer/testCluster.ts';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { buildSurveyAnswer } from './surveyAnswer.ts';

it('a survey reply counts a withdrawn block as soon available, although it was full at the last usage report', () => {
  const node = bootedNode();
  const [{ prefix = '', usable = 0 } = {}] = node.turn().state.blocks.values();
  node.applyRaw({ type: 'usage', blocks: [{ pool: pool.name, prefix, used: usable }] });
  const before = buildSurveyAnswer(node.turn(), pool, []).moving;
  node.isDiskSlow = true;
  node.applyRaw({ type: 'withdrawn', pool: pool.name, prefix });
  expect(buildSurveyAnswer(node.turn(), pool, []).moving).toBeGreaterThan(before);
});

it('a survey reply counts a committed block as soon available before it opens', () => {
  const cluster = new TestCluster(['a', 'b', 'c']);
  cluster.advance(10_000);
  const node = cluster.node('a');
  const before = buildSurveyAnswer(node.turn(), pool, []).moving;
  node.isDiskSlow = true;
  cluster.apply('a', { type: 'wanted', pool: pool.name });
  cluster.advance(500);
  expect(buildSurveyAnswer(node.turn(), pool, []).moving).toBeGreaterThan(before);
});
